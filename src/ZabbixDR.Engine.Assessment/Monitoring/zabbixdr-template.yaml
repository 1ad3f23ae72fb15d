# Install-DrMonitoring imports this template. It has the format of Zabbix 6.0, which later versions import too.
zabbix_export:
  version: '6.0'
  groups:
    - uuid: a571c0d144b14fd4a87a9d9b2aa9fcd6
      name: Templates/Applications
  templates:
    - uuid: 0b296f25290b4684b3e0418d6a92b313
      template: ZabbixDR
      name: ZabbixDR
      description: 'Whether the deployment could be recovered. Test-DrReadiness | Send-DrMetric sends the values.'
      groups:
        - name: Templates/Applications
      tags:
        - tag: service
          value: zabbixdr
      macros:
        - macro: '{$ZABBIXDR.SILENCE}'
          value: 3h
          description: 'The longest time without results. It suits a job that runs every hour.'
        - macro: '{$ZABBIXDR.SENDERS}'
          value: '127.0.0.1,::1'
          description: 'The addresses that may send. Through SSH, the sender is the Zabbix server itself.'
      items:
        - uuid: 26b236459b1340658377f9112b2e1711
          name: 'Verdict'
          type: TRAP
          key: 'zabbixdr.verdict'
          delay: '0'
          trends: '0'
          value_type: CHAR
          allowed_hosts: '{$ZABBIXDR.SENDERS}'
          description: 'The verdict of all readiness checks.'
          triggers:
            - uuid: 8cb5d8d1d2984bd1931ded5c7f611653
              expression: 'nodata(/ZabbixDR/zabbixdr.verdict,{$ZABBIXDR.SILENCE})=1'
              name: 'No readiness results for {$ZABBIXDR.SILENCE}'
              event_name: >-
                No readiness results for {$ZABBIXDR.SILENCE}. Remedy: Check that the management host is up, and run
                Get-DrSchedule there.
              priority: HIGH
              description: |
                The scheduled job Readiness sends nothing, so nobody knows whether the deployment could be recovered.
                Check that the management host is up. Get-DrSchedule there shows whether the job runs, and why it failed.
              tags:
                - tag: check
                  value: silence
        - uuid: e74e3773aac647f583ceb6fdfe42367d
          name: 'Verdict as a level'
          type: DEPENDENT
          key: 'zabbixdr.verdict.level'
          delay: '0'
          description: 'For the dashboard: only a number can have thresholds, which colour it from Zabbix 6.4 on.'
          valuemap:
            name: Verdict
          preprocessing:
            - type: JAVASCRIPT
              parameters:
                - 'return { Ready: 0, ReadyWithWarnings: 1, Unknown: 2, NotReady: 3 }[value];'
          master_item:
            key: 'zabbixdr.verdict'
        - uuid: c372e65d0baf49af8d36e593a4c2dc4a
          name: 'Other receivers'
          type: TRAP
          key: 'zabbixdr.receivers'
          delay: '0'
          trends: '0'
          value_type: TEXT
          allowed_hosts: '{$ZABBIXDR.SENDERS}'
          description: 'Whether the job Readiness could call the hook and the heartbeat, and write the Prometheus file.'
          triggers:
            - uuid: 1094f46a977b476b88a52cec58585c2a
              expression: 'left(last(/ZabbixDR/zabbixdr.receivers),6)="Error:"'
              name: 'A receiver of the readiness results fails'
              event_name: 'receivers: {ITEM.VALUE}'
              priority: AVERAGE
              description: |
                If Zabbix fails, nobody may be told. After the repair, run on the management host:
                Test-DrReadiness | Send-DrMetric -AllReceivers
              tags:
                - tag: check
                  value: receivers
        - uuid: 7795c7ebe4694b5bbe66f7bbad053358
          name: 'Backup age'
          type: TRAP
          key: 'zabbixdr.backup.age'
          delay: '0'
          units: s
          allowed_hosts: '{$ZABBIXDR.SENDERS}'
          description: 'The age of the newest backup in any repository.'
        - uuid: 664807d9e6794663a85f767918210ad5
          name: 'Recovery window'
          type: TRAP
          key: 'zabbixdr.window'
          delay: '0'
          units: s
          allowed_hosts: '{$ZABBIXDR.SENDERS}'
          description: 'How far back a point-in-time recovery can go.'
        - uuid: edf041643c364c59acf12d9c0599900f
          name: 'Last verified restore'
          type: TRAP
          key: 'zabbixdr.restore.age'
          delay: '0'
          units: s
          allowed_hosts: '{$ZABBIXDR.SENDERS}'
          description: 'The time since the last restore drill that passed.'
      discovery_rules:
        - uuid: 9e2b0e22321847858284ae331713b04e
          name: Checks
          type: TRAP
          key: zabbixdr.checks.discovery
          delay: '0'
          allowed_hosts: '{$ZABBIXDR.SENDERS}'
          lifetime: 7d
          item_prototypes:
            - uuid: 764bccb777ff40c495bd423e3c11bf1a
              name: 'Check {#ID}'
              type: TRAP
              key: 'zabbixdr.check[{#ID}]'
              delay: '0'
              trends: '0'
              value_type: TEXT
              allowed_hosts: '{$ZABBIXDR.SENDERS}'
              description: '{#TITLE}.'
              trigger_prototypes:
                - uuid: 5619f8b1503c4073a0f4fe72d78fdd5d
                  expression: 'left(last(/ZabbixDR/zabbixdr.check[{#ID}]),5)="Fail:"'
                  name: 'Check {#ID} fails'
                  event_name: '{#ID}: {ITEM.VALUE}'
                  priority: HIGH
                  description: |
                    A recovery would not work, or the next failure would prevent it.
                    What must be true: {#TITLE}.

                    {{ITEM.LASTVALUE}.regsub("(.*)", \1)}

                    To see it again, run: Test-DrReadiness {#ID}
                  tags:
                    - tag: check
                      value: '{#ID}'
                - uuid: a5789d8ad3f94addb0e6dc24dfaa3f5d
                  expression: 'left(last(/ZabbixDR/zabbixdr.check[{#ID}]),6)="Error:"'
                  name: 'Check {#ID} could not be done'
                  event_name: '{#ID}: {ITEM.VALUE}'
                  priority: AVERAGE
                  description: |
                    The check could not be done, so nobody knows.
                    What must be true: {#TITLE}.

                    {{ITEM.LASTVALUE}.regsub("(.*)", \1)}

                    To see it again, run: Test-DrReadiness {#ID}
                  tags:
                    - tag: check
                      value: '{#ID}'
                - uuid: ac01ff57207b4cda9000edcdddd98f6f
                  expression: 'left(last(/ZabbixDR/zabbixdr.check[{#ID}]),5)="Warn:"'
                  name: 'Check {#ID} warns'
                  event_name: '{#ID}: {ITEM.VALUE}'
                  priority: WARNING
                  description: |
                    A recovery would work, but it may take longer, lose more or need manual work.
                    What must be true: {#TITLE}.

                    {{ITEM.LASTVALUE}.regsub("(.*)", \1)}

                    To see it again, run: Test-DrReadiness {#ID}
                  tags:
                    - tag: check
                      value: '{#ID}'
        # The checks schedule.* open the problems of jobs, and backup.* and recovery.* those of repositories.
        - uuid: 9b2a2003ef524edfa02894b9038f2bbb
          name: Jobs
          type: TRAP
          key: zabbixdr.jobs.discovery
          delay: '0'
          allowed_hosts: '{$ZABBIXDR.SENDERS}'
          lifetime: 7d
          item_prototypes:
            - uuid: 94ccb2a6a8774d6ea9ecff3fab39c045
              name: 'Job {#JOB} on {#NODE}: result'
              type: TRAP
              key: 'zabbixdr.job.result[{#JOB},{#NODE}]'
              delay: '0'
              trends: '0'
              value_type: TEXT
              allowed_hosts: '{$ZABBIXDR.SENDERS}'
              description: 'How the last run ended.'
            - uuid: 3959217d093e453ba97b7aa4a347d117
              name: 'Job {#JOB} on {#NODE}: age'
              type: TRAP
              key: 'zabbixdr.job.age[{#JOB},{#NODE}]'
              delay: '0'
              units: s
              allowed_hosts: '{$ZABBIXDR.SENDERS}'
              description: 'The time since the start of the last run.'
        - uuid: 1f79601fd2ee44ec8ab04eb0b2099ac8
          name: Repositories
          type: TRAP
          key: zabbixdr.repositories.discovery
          delay: '0'
          allowed_hosts: '{$ZABBIXDR.SENDERS}'
          lifetime: 7d
          item_prototypes:
            - uuid: ca8b05f25d8d4bfdab991641dc23499d
              name: 'Repository {#NUMBER}: backup age'
              type: TRAP
              key: 'zabbixdr.repository.backup.age[{#NUMBER}]'
              delay: '0'
              units: s
              allowed_hosts: '{$ZABBIXDR.SENDERS}'
              description: 'The age of the newest backup.'
            - uuid: 797ee58cd3384fd1bf50b8ef78d60f76
              name: 'Repository {#NUMBER}: full backup age'
              type: TRAP
              key: 'zabbixdr.repository.full.age[{#NUMBER}]'
              delay: '0'
              units: s
              allowed_hosts: '{$ZABBIXDR.SENDERS}'
              description: 'The age of the newest full backup.'
            - uuid: 28683f5eee5841d09663df2c77f69ae8
              name: 'Repository {#NUMBER}: recovery window'
              type: TRAP
              key: 'zabbixdr.repository.window[{#NUMBER}]'
              delay: '0'
              units: s
              allowed_hosts: '{$ZABBIXDR.SENDERS}'
              description: 'How far back a point-in-time recovery can go.'
      valuemaps:
        - uuid: e167a7cfb7eb4ffab90ce1bf08556ef3
          name: Verdict
          mappings:
            - { value: '0', newvalue: Ready }
            - { value: '1', newvalue: 'Ready, with warnings' }
            - { value: '2', newvalue: Unknown }
            - { value: '3', newvalue: 'Not ready' }
      dashboards:
        - uuid: ec94e9881f474623b0de3ddd7dde6d5b
          name: Disaster recovery
          pages:
            - widgets:
                - type: ITEM
                  name: Verdict
                  x: '0'
                  'y': '0'
                  width: '24'
                  height: '2'
                  fields:
                    - type: ITEM
                      name: itemid
                      value: { host: ZabbixDR, key: zabbixdr.verdict.level }
                    - { type: STRING, name: thresholds.color.0, value: 86CC89 }
                    - { type: STRING, name: thresholds.threshold.0, value: '0' }
                    - { type: STRING, name: thresholds.color.1, value: FFC859 }
                    - { type: STRING, name: thresholds.threshold.1, value: '1' }
                    - { type: STRING, name: thresholds.color.2, value: 'E45959' }
                    - { type: STRING, name: thresholds.threshold.2, value: '2' }
                    - { type: INTEGER, name: show, value: '2' }
                    - { type: INTEGER, name: show, value: '3' }
                    - { type: INTEGER, name: value_size, value: '40' }
                    - { type: INTEGER, name: time_size, value: '18' }
                - type: ITEM
                  name: Backup age
                  x: '0'
                  'y': '2'
                  width: '8'
                  height: '3'
                  fields:
                    - type: ITEM
                      name: itemid
                      value: { host: ZabbixDR, key: zabbixdr.backup.age }
                    - { type: INTEGER, name: show, value: '2' }
                    - { type: INTEGER, name: show, value: '3' }
                    - { type: INTEGER, name: value_size, value: '25' }
                    - { type: INTEGER, name: decimal_places, value: '0' }
                    - { type: INTEGER, name: time_size, value: '8' }
                    - { type: INTEGER, name: time_v_pos, value: '2' }
                - type: ITEM
                  name: Recovery window
                  x: '8'
                  'y': '2'
                  width: '8'
                  height: '3'
                  fields:
                    - type: ITEM
                      name: itemid
                      value: { host: ZabbixDR, key: zabbixdr.window }
                    - { type: INTEGER, name: show, value: '2' }
                    - { type: INTEGER, name: show, value: '3' }
                    - { type: INTEGER, name: value_size, value: '25' }
                    - { type: INTEGER, name: decimal_places, value: '0' }
                    - { type: INTEGER, name: time_size, value: '8' }
                    - { type: INTEGER, name: time_v_pos, value: '2' }
                - type: ITEM
                  name: Time since the last verified restore
                  x: '16'
                  'y': '2'
                  width: '8'
                  height: '3'
                  fields:
                    - type: ITEM
                      name: itemid
                      value: { host: ZabbixDR, key: zabbixdr.restore.age }
                    - { type: INTEGER, name: show, value: '2' }
                    - { type: INTEGER, name: show, value: '3' }
                    - { type: INTEGER, name: value_size, value: '25' }
                    - { type: INTEGER, name: decimal_places, value: '0' }
                    - { type: INTEGER, name: time_size, value: '8' }
                    - { type: INTEGER, name: time_v_pos, value: '2' }
                - type: GRAPH_CLASSIC
                  name: Backup age
                  x: '0'
                  'y': '5'
                  width: '8'
                  height: '5'
                  fields:
                    - type: ITEM
                      name: itemid
                      value: { host: ZabbixDR, key: zabbixdr.backup.age }
                    - { type: INTEGER, name: source_type, value: '1' }
                - type: GRAPH_CLASSIC
                  name: Recovery window
                  x: '8'
                  'y': '5'
                  width: '8'
                  height: '5'
                  fields:
                    - type: ITEM
                      name: itemid
                      value: { host: ZabbixDR, key: zabbixdr.window }
                    - { type: INTEGER, name: source_type, value: '1' }
                - type: GRAPH_CLASSIC
                  name: Time since the last verified restore
                  x: '16'
                  'y': '5'
                  width: '8'
                  height: '5'
                  fields:
                    - type: ITEM
                      name: itemid
                      value: { host: ZabbixDR, key: zabbixdr.restore.age }
                    - { type: INTEGER, name: source_type, value: '1' }
