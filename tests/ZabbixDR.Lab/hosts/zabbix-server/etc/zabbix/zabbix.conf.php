<?php
// The load balancer leads to the primary.
$DB['TYPE'] = 'POSTGRESQL';
$DB['SERVER'] = '127.0.0.1';
$DB['PORT'] = '5000';
$DB['DATABASE'] = 'zabbix';
$DB['USER'] = 'zabbix';
$DB['PASSWORD'] = '{{zabbixPassword}}';
$DB['SCHEMA'] = '{{dbSchema}}';
$DB['ENCRYPTION'] = false;
$IMAGE_FORMAT_DEFAULT = IMAGE_FORMAT_PNG;
