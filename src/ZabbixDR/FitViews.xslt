<?xml version="1.0" encoding="utf-8"?>
<!--
  Stages ZabbixDR.Format.ps1xml. PowerShell keeps the view of a script's first result for all of its output, and shows
  other types as lists of properties. So all types get one default view, with an entry for each. The entries have the
  cells of the tables and lists, and Pipeline/Output/ScreenText lays them out. The first row brings the header.
  The tables and lists follow, for Format-Table, Format-List and Out-GridView. Out-of-band views are no alternative:
  with them, Format-List NAME ignores the name.
-->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:output method="xml" encoding="utf-8"/>
  <xsl:variable name="screen">[ZabbixDR.Pipeline.Output.ScreenText]::</xsl:variable>

  <xsl:template match="@*|node()">
    <xsl:copy><xsl:apply-templates select="@*|node()"/></xsl:copy>
  </xsl:template>

  <xsl:template match="ViewDefinitions">
    <ViewDefinitions>
      <View>
        <Name>ZabbixDR</Name>
        <ViewSelectedBy><xsl:copy-of select="View/ViewSelectedBy/TypeName"/></ViewSelectedBy>
        <GroupBy>
          <ScriptBlock>
            $result = $_
            $table = switch ($result.PSObject.TypeNames -replace '^Deserialized\.') {
            <xsl:apply-templates select="View/ViewSelectedBy/TypeName" mode="group"/>
            }
            <xsl:value-of select="$screen"/>Enter({ }.Ast, "$table")
          </ScriptBlock>
        </GroupBy>
        <CustomControl>
          <CustomEntries>
            <xsl:apply-templates select="View" mode="entry"/>
            <CustomEntry><xsl:call-template name="nothing"/></CustomEntry>
          </CustomEntries>
        </CustomControl>
      </View>
      <xsl:apply-templates select="View[not(CustomControl)]"/>
    </ViewDefinitions>
  </xsl:template>

  <!-- For Format-Table: the column that takes the remaining room. -->
  <xsl:template match="TableControl[.//TableColumnHeader[not(Width)]]//TableColumnItem[last()]">
    <xsl:variable name="widths" select="ancestor::TableControl//Width"/>
    <TableColumnItem>
      <ScriptBlock>
        <xsl:value-of select="concat($screen, 'Cell($Host, ', sum($widths) + count($widths), ', ')"/>
        <xsl:call-template name="value"/>)
      </ScriptBlock>
    </TableColumnItem>
  </xsl:template>

  <xsl:template match="TypeName" mode="group">'<xsl:value-of select="."/>' { break }
  </xsl:template>

  <!-- A header comes with each other table, and with each other value of the table's own GroupBy. -->
  <xsl:template match="View[TableControl]//TypeName" mode="group">
    <xsl:text>'</xsl:text><xsl:value-of select="."/>' { $_ = $result; '<xsl:value-of select="../../Name"/>
    <xsl:text> '</xsl:text>
    <xsl:for-each select="../../GroupBy"> + <xsl:call-template name="value"/></xsl:for-each>; break }
  </xsl:template>

  <xsl:template match="View[TableControl]" mode="entry">
    <xsl:call-template name="entry">
      <xsl:with-param name="script">
        $gap = <xsl:value-of select="$screen"/>TakeGap()
        $(if ($null -ne $gap) { $gap +
        <xsl:for-each select="GroupBy">
          <xsl:value-of select="concat($screen, 'Text($Host, &quot;   &quot; + ')"/>
          <xsl:call-template name="label"/> + ': ' + <xsl:call-template name="value"/>) + "`n`n" +
        </xsl:for-each>
        <xsl:value-of select="$screen"/>Header($Host, @(<xsl:call-template name="widths"/>), @(
        <xsl:for-each select=".//TableColumnHeader">
          <xsl:call-template name="column"/><xsl:call-template name="label"/> };
        </xsl:for-each>)) + "`n" }) +
        <xsl:value-of select="$screen"/>Row($Host, @(<xsl:call-template name="widths"/>), @(
        <xsl:for-each select=".//TableColumnItem">
          <xsl:call-template name="column"/><xsl:call-template name="value"/> };
        </xsl:for-each>))
      </xsl:with-param>
    </xsl:call-template>
  </xsl:template>

  <xsl:template match="View[ListControl]" mode="entry">
    <xsl:call-template name="entry">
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
  </xsl:template>

  <xsl:template match="View[CustomControl]" mode="entry">
    <CustomEntry><xsl:call-template name="types"/><xsl:apply-templates select=".//CustomItem"/></CustomEntry>
  </xsl:template>

  <xsl:template match="ExpressionBinding/ScriptBlock">
    <ScriptBlock>
      <xsl:value-of select="$screen"/>TakeGap() +
      <xsl:value-of select="$screen"/>Text($Host, ($_ | &amp; { process { <xsl:value-of select="."/> } }) -join "`n")
    </ScriptBlock>
  </xsl:template>

  <xsl:template name="entry">
    <xsl:param name="script"/>
    <CustomEntry>
      <xsl:call-template name="types"/>
      <CustomItem>
        <ExpressionBinding><ScriptBlock><xsl:value-of select="$script"/></ScriptBlock></ExpressionBinding>
      </CustomItem>
    </CustomEntry>
  </xsl:template>

  <xsl:template name="nothing">
    <CustomItem><ExpressionBinding><ScriptBlock>''</ScriptBlock></ExpressionBinding></CustomItem>
  </xsl:template>

  <xsl:template name="types">
    <EntrySelectedBy><xsl:copy-of select="ViewSelectedBy/TypeName"/></EntrySelectedBy>
  </xsl:template>

  <xsl:template name="widths">
    <xsl:for-each select=".//TableColumnHeader">
      <xsl:call-template name="column"/>
      <xsl:if test="Alignment = 'Right'">-</xsl:if>
      <xsl:value-of select="concat(sum(Width), ' }; ')"/>
    </xsl:for-each>
  </xsl:template>

  <!-- Opens the block of a column. The results of a single server have an empty site, and get no column for it. -->
  <xsl:template name="column">
    <xsl:choose>
      <xsl:when test="Label = 'Site' or PropertyName = 'Site'">if ($_.Site -cne '') { </xsl:when>
      <xsl:otherwise>if ($true) { </xsl:otherwise>
    </xsl:choose>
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
