# The module as a user meets it: in a real PowerShell, imported by its manifest.
BeforeDiscovery {
    $manifest = Join-Path $PSScriptRoot '../../out/ZabbixDR/ZabbixDR.psd1'
    if (-not (Test-Path $manifest)) { throw 'The module is not staged: dotnet build src/ZabbixDR -t:Stage' }
    Import-Module $manifest -Force
    $commands = (Get-Command -Module ZabbixDR).Name | Sort-Object
    $testCmdlets = Get-Item (Join-Path $PSScriptRoot '../ZabbixDR.Tests/bin/*/*/cmdlets/ZabbixDR.TestCmdlets.dll') -ErrorAction Ignore |
        Sort-Object LastWriteTime | Select-Object -Last 1 -ExpandProperty FullName
}

BeforeAll {
    $manifest = Join-Path $PSScriptRoot '../../out/ZabbixDR/ZabbixDR.psd1'
    Import-Module $manifest -Force
}

Describe 'The manifest' {
    It 'is valid' {
        Test-ModuleManifest $manifest -ErrorAction Stop | Should -Not -BeNullOrEmpty
    }

    It 'exports what it lists, and no function, alias or variable' {
        $listed = (Import-PowerShellDataFile $manifest).CmdletsToExport | Sort-Object
        $module = Get-Module ZabbixDR
        $module.ExportedCmdlets.Keys | Sort-Object | Should -Be $listed
        $module.ExportedFunctions.Count + $module.ExportedAliases.Count + $module.ExportedVariables.Count | Should -Be 0
    }

    It 'imports without a warning or an error' {
        $said = & (Get-Command pwsh).Source -NoProfile -NonInteractive -Command "Import-Module '$manifest' *>&1" *>&1
        $said | Should -BeNullOrEmpty
        $LASTEXITCODE | Should -Be 0
    }
}

Describe 'This PowerShell' {
    It 'is the oldest that the manifest allows' {
        if (-not $env:ZABBIXDR_PWSH_VERSION) { Set-ItResult -Skipped -Because 'only .ci/run demands a version' }
        "$($PSVersionTable.PSVersion)" | Should -BeLike "$((Get-Module ZabbixDR).PowerShellVersion).*"
    }

    It 'loads each type of each library, and each assembly that they refer to' {
        $context = [Runtime.Loader.AssemblyLoadContext]::All | Where-Object Name -eq ZabbixDR
        $files = Get-ChildItem (Join-Path (Split-Path $manifest) deps) -Filter *.dll
        $files.Name | Should -Contain Npgsql.dll
        foreach ($file in $files) {
            $library = $context.LoadFromAssemblyPath($file.FullName)
            $library.GetTypes() | Should -Not -BeNullOrEmpty
            $library.GetReferencedAssemblies() | ForEach-Object { $null = $context.LoadFromAssemblyName($_) }
        }
    }
}

Describe '<_>' -ForEach $commands {
    BeforeAll {
        $name = $_
        $command = Get-Command $name
        $help = Get-Help $name -Full
    }

    It 'has an approved verb' {
        (Get-Verb).Verb | Should -Contain $command.Verb
    }

    It 'says what it is in one sentence, and more below' {
        $help.Synopsis | Should -Match '\.$'
        $help.description.Text | Should -Not -BeNullOrEmpty
    }

    It 'has an example with its explanation, which names the command' {
        $examples = @($help.examples.example)
        $examples.Count | Should -BeGreaterThan 0
        $examples.code | Should -Match ([regex]::Escape($name))
        $examples | ForEach-Object { $_.remarks.Text -join '' | Should -Not -BeNullOrEmpty }
    }

    It 'explains every parameter' {
        $common = [Management.Automation.Cmdlet]::CommonParameters
        foreach ($parameter in $command.Parameters.Keys | Where-Object { $_ -notin $common }) {
            (Get-Help $name -Parameter $parameter).description.Text | Should -Not -BeNullOrEmpty -Because "-$parameter needs its text"
        }
    }

    It 'has a view for what it writes' {
        foreach ($type in $command.OutputType.Type | Where-Object { $_.Namespace -eq 'ZabbixDR' }) {
            Get-FormatData $type.FullName | Should -Not -BeNullOrEmpty -Because "$type has no view"
        }
    }
}

Describe 'A result' {
    It 'shows in <_> the property that is named, not its view' -ForEach 'Format-List', 'Format-Table' {
        $format = $_
        $types = Select-Xml -Path (Join-Path (Split-Path $manifest) 'ZabbixDR.Format.ps1xml') -XPath '//TypeName' |
            ForEach-Object { $_.Node.InnerText } | Sort-Object -Unique

        $ignoring = $types | Where-Object {
            ([pscustomobject]@{ PSTypeName = "$_"; Mine = 1 } | & $format Mine | Out-String) -notmatch 'Mine'
        }

        $ignoring | Should -BeNullOrEmpty
    }
}

Describe 'Without a connection' {
    It '<_> says how to get one, and ends the pipeline' -ForEach ($commands | Where-Object { (Get-Command $_).Parameters.ContainsKey('Topology') -and $_ -notlike 'Disconnect-*' -and (Get-Command $_).ParameterSets.Parameters.IsMandatory -notcontains $true }) {
        Disconnect-DrDeployment
        $name = $_
        $unasked = if ((Get-Command $name).Parameters.ContainsKey('Confirm')) { @{ Confirm = $false } } else { @{} }
        $said = try { & $name @unasked -ErrorAction Stop } catch { $_ }
        $said.FullyQualifiedErrorId | Should -BeLike 'NotConnected,*'
        $said.CategoryInfo.Category | Should -Be 'InvalidOperation'
        $said.Exception.Message | Should -BeLike '*Connect-DrDeployment*'
    }

    It 'Connect-DrDeployment names every error of a file with its place' {
        $file = Join-Path $TestDrive 'bad.yaml'
        "version: 1`nnaem: x`n" | Set-Content $file
        $said = try { Connect-DrDeployment $file } catch { $_ }
        $said.FullyQualifiedErrorId | Should -BeLike 'TopologyInvalid,*'
        $said.Exception.Message | Should -BeLike '*bad.yaml:2:1: error: naem is not known.*'
    }
}

Describe 'A schedule' {
    It 'is told that a command would ask, also if there is nothing to do: <Arguments>' -ForEach @(
        @{ Arguments = @('-NonInteractive') }
        @{ Arguments = @() }
    ) {
        $file = Join-Path $TestDrive 'here.yaml'
        @'
version: 1
name: here
access: { user: nobody, identityFile: none, becomeMethod: none }
sites: { A: {} }
nodes: { here-1: { site: A, address: local, roles: [scratch] } }
configuration: { directory: archives }
'@ | Set-Content $file
        $command = "Remove-DrConfigurationBackup -OlderThan 7d -Topology '$file'"
        $script = "Import-Module '$manifest'; try { $command } catch { `$_.FullyQualifiedErrorId }"
        # The input of a schedule is no terminal.
        '' | & (Get-Command pwsh).Source -NoProfile @Arguments -Command $script | Should -BeLike 'NobodyToAnswer,*'
    }
}

Describe 'An error at the prompt' {
    It 'breaks between words, and its exception has one line: <_>' -ForEach 'Get-DrStatus', '1 | Undo-ZabbixChange' {
        if (-not $IsLinux -or -not (Get-Command script -ErrorAction Ignore)) {
            Set-ItResult -Skipped -Because 'its terminal needs the program script of util-linux'
        }
        $kept = Join-Path $TestDrive 'message'
        $typed = "Import-Module '$manifest'; $_; `$Error[0].Exception.Message | Set-Content '$kept'"
        $shell = 'stty cols 60 rows 24; pwsh -NoProfile -Command "$typed"'
        $raw = '' | env TERM=dumb NO_COLOR=1 "typed=$typed" script -qec $shell /dev/null
        $screen = $raw -replace '\e\[[\d;?]*\w|\e.'
        ($screen | Measure-Object Length -Maximum).Maximum | Should -BeLessThan 60
        ($screen -join ' ' -replace '\s+', ' ') | Should -BeLike "*: $(Get-Content $kept)*"
        @(Get-Content $kept).Count | Should -Be 1
    }
}

Describe 'A session' {
    It 'knows the module''s types by name' {
        [ZabbixDR.DrNode].Assembly.GetName().Name | Should -Be 'ZabbixDR.Model'
        [ZabbixDR.NodeRole]::Etcd | Should -BeOfType ([ZabbixDR.NodeRole])
    }

    It 'can remove the module and import it again, twice' {
        $again = "1..2 | ForEach-Object { Remove-Module ZabbixDR; Import-Module '$manifest' }; (Get-Command -Module ZabbixDR).Count"
        & (Get-Command pwsh).Source -NoProfile -NonInteractive -Command "Import-Module '$manifest'; $again" | Should -Be (Get-Command -Module ZabbixDR).Count
    }

    It 'stops a command upstream when Select-Object has enough, and waits for its cleaning' -ForEach @{ Cmdlets = $testCmdlets } {
        if (-not $Cmdlets) { Set-ItResult -Skipped -Because 'the test cmdlets are not built: dotnet build' }
        Import-Module $Cmdlets
        $cleaned = Join-Path $TestDrive 'cleaned'
        Invoke-TestWait -Stream -CleanedFile $cleaned | Select-Object -First 3 | Should -Be 0, 1, 2
        $cleaned | Should -Exist
    }

    It 'stops on Ctrl+C behind a Select-Object that had enough' -ForEach @{ Cmdlets = $testCmdlets } {
        if (-not $Cmdlets) { Set-ItResult -Skipped -Because 'the test cmdlets are not built: dotnet build' }
        $started, $cleaned = (Join-Path $TestDrive 'started-2'), (Join-Path $TestDrive 'cleaned-2')
        $shell = [powershell]::Create().AddScript("Import-Module '$manifest', '$Cmdlets'
            1, 2 | Select-Object -First 1 | Invoke-TestWait -StartedFile '$started' -CleanedFile '$cleaned'")
        $null = $shell.BeginInvoke()
        foreach ($wait in 1..300) { if (Test-Path $started) { break }; Start-Sleep -Milliseconds 100 }
        $started | Should -Exist
        $shell.BeginStop($null, $null).AsyncWaitHandle.WaitOne(5000) | Should -BeTrue
        $cleaned | Should -Exist
    }
}

Describe 'In Turkish, where I is not the upper case of i' {
    It 'finds a node and a check by a pattern in upper case' {
        $topology = Join-Path $TestDrive 'turkish.yaml'
        Set-Content $topology @'
version: 1
name: main
access: { user: nobody, identityFile: none, becomeMethod: none }
sites: { A: {} }
nodes: { main-1: { site: A, address: local, roles: [scratch] } }
'@
        $culture = [cultureinfo]::CurrentCulture
        try {
            [cultureinfo]::CurrentCulture = 'tr-TR'
            (Get-DrNode MAIN* -Topology $topology).Name | Should -Be 'main-1'
            (Test-DrReadiness ARCHIVER.* -Topology $topology).Id | Should -Contain 'archiver.status'
        }
        finally { [cultureinfo]::CurrentCulture = $culture }
    }
}
