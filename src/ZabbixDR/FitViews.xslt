<?xml version="1.0" encoding="utf-8"?>
<!--
  Stages ZabbixDR.Format.ps1xml. Each table and list gets a twin before it, which is thus the default view. The twin has
  the same cells, and Pipeline/Output/ScreenText lays them out. Format-Table and Out-GridView still use the table.
-->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:output method="xml" encoding="utf-8"/>
  <xsl:variable name="screen">[ZabbixDR.Pipeline.Output.ScreenText]::</xsl:variable>

  <xsl:template match="@*|node()">
    <xsl:copy><xsl:apply-templates select="@*|node()"/></xsl:copy>
  </xsl:template>

  <xsl:template match="View[count(.//TableRowEntry) = 1]">
    <xsl:variable name="widths">
      <xsl:for-each select=".//TableColumnHeader">
        <xsl:if test="Alignment = 'Right'">-</xsl:if>
        <xsl:value-of select="concat(sum(Width), '; ')"/>
      </xsl:for-each>
    </xsl:variable>
    <View>
      <Name><xsl:value-of select="Name"/>.Fitted</Name>
      <xsl:copy-of select="OutOfBand|ViewSelectedBy"/>
      <GroupBy>
        <xsl:copy-of select="GroupBy/PropertyName|GroupBy/ScriptBlock"/>
        <xsl:if test="not(GroupBy)"><ScriptBlock>1</ScriptBlock></xsl:if>
        <xsl:call-template name="control">
          <xsl:with-param name="script">
            <xsl:for-each select="GroupBy">
              <xsl:value-of select="concat($screen, 'Text($Host, &quot;   &quot; + ')"/>
              <xsl:call-template name="label"/> + ': ' + <xsl:call-template name="value"/>) + "`n`n" +
            </xsl:for-each>
            <xsl:value-of select="concat($screen, 'Header($Host, @(', $widths, '), @(')"/>
            <xsl:for-each select=".//TableColumnHeader"><xsl:call-template name="label"/>; </xsl:for-each>))
          </xsl:with-param>
        </xsl:call-template>
      </GroupBy>
      <xsl:call-template name="control">
        <xsl:with-param name="script">
          <xsl:value-of select="concat($screen, 'Row($Host, @(', $widths, '), @(')"/>
          <xsl:for-each select=".//TableColumnItem"><xsl:call-template name="value"/>; </xsl:for-each>))
        </xsl:with-param>
      </xsl:call-template>
    </View>
    <xsl:copy-of select="."/>
  </xsl:template>

  <xsl:template match="View[count(.//ListEntry) = 1]">
    <View>
      <Name><xsl:value-of select="Name"/>.Fitted</Name>
      <xsl:copy-of select="OutOfBand|ViewSelectedBy|GroupBy"/>
      <xsl:call-template name="control">
        <xsl:with-param name="script">
          <xsl:value-of select="concat($screen, 'List($Host, @(')"/>
          <xsl:for-each select=".//ListItem">
            <xsl:for-each select="ItemSelectionCondition">
              if (<xsl:call-template name="expression"/>)
            </xsl:for-each>
            <xsl:if test="not(ItemSelectionCondition)">&amp; </xsl:if>
            <xsl:text>{ </xsl:text><xsl:call-template name="label"/>; <xsl:call-template name="value"/> }
          </xsl:for-each>)) + "`n"
        </xsl:with-param>
      </xsl:call-template>
    </View>
    <xsl:copy-of select="."/>
  </xsl:template>

  <xsl:template match="View/CustomControl//ExpressionBinding/ScriptBlock">
    <ScriptBlock>
      <xsl:value-of select="$screen"/>Text($Host, ($_ | &amp; { process { <xsl:value-of select="."/> } }) -join "`n")
    </ScriptBlock>
  </xsl:template>

  <xsl:template name="control">
    <xsl:param name="script"/>
    <CustomControl><CustomEntries><CustomEntry><CustomItem>
      <ExpressionBinding><ScriptBlock><xsl:value-of select="$script"/></ScriptBlock></ExpressionBinding>
    </CustomItem></CustomEntry></CustomEntries></CustomControl>
  </xsl:template>

  <xsl:template name="label">"<xsl:value-of select="Label|PropertyName[not(../Label)]"/>"</xsl:template>

  <!-- As in PowerShell's own views, a cell that fails is empty. -->
  <xsl:template name="value">
    <xsl:text>($(try { </xsl:text>
    <xsl:call-template name="expression"/>
    <xsl:text> } catch { }) -join ', ')</xsl:text>
  </xsl:template>

  <xsl:template name="expression">
    <xsl:if test="PropertyName">$_.<xsl:value-of select="PropertyName"/></xsl:if>
    <xsl:if test="ScriptBlock">$_ | &amp; { process { <xsl:value-of select="ScriptBlock"/> } }</xsl:if>
  </xsl:template>
</xsl:stylesheet>
