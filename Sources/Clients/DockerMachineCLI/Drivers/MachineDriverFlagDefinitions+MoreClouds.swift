// Flags of the drivers for clouds, from openstack to vmwarevcloudair.
//
// Each line defines a flag: its type, name, optional default, optional environment variable, and help text.
// Source: docker/machine v0.16.2 `drivers/*` (`GetCreateFlags`).

extension MachineDriverFlagDefinitions {
  static let openstack = """
    text openstack-auth-url $OS_AUTH_URL OpenStack authentication URL
    bool openstack-insecure $OS_INSECURE Disable TLS credential checking.
    text openstack-cacert $OS_CACERT CA certificate bundle to verify against
    text openstack-domain-id $OS_DOMAIN_ID OpenStack domain ID (identity v3 only)
    text openstack-domain-name $OS_DOMAIN_NAME OpenStack domain name (identity v3 only)
    text openstack-username $OS_USERNAME OpenStack username
    text openstack-password $OS_PASSWORD OpenStack password
    text openstack-tenant-name $OS_TENANT_NAME OpenStack tenant name
    text openstack-tenant-id $OS_TENANT_ID OpenStack tenant id
    text openstack-region $OS_REGION_NAME OpenStack region name
    text openstack-availability-zone $OS_AVAILABILITY_ZONE OpenStack availability zone
    text openstack-endpoint-type $OS_ENDPOINT_TYPE OpenStack endpoint type (adminURL, internalURL or publicURL)
    text openstack-flavor-id $OS_FLAVOR_ID OpenStack flavor id to use for the instance
    text openstack-flavor-name $OS_FLAVOR_NAME OpenStack flavor name to use for the instance
    text openstack-image-id $OS_IMAGE_ID OpenStack image id to use for the instance
    text openstack-image-name $OS_IMAGE_NAME OpenStack image name to use for the instance
    text openstack-keypair-name $OS_KEYPAIR_NAME OpenStack keypair to use to SSH to the instance
    text openstack-net-id $OS_NETWORK_ID OpenStack network id the machine will be connected on
    text openstack-private-key-file $OS_PRIVATE_KEY_FILE Private keyfile to use for SSH (absolute path)
    text openstack-user-data-file $OS_USER_DATA_FILE File containing an openstack userdata script
    text openstack-net-name $OS_NETWORK_NAME OpenStack network name the machine will be connected on
    text openstack-sec-groups $OS_SECURITY_GROUPS OpenStack comma separated security groups for the machine
    bool openstack-nova-network $OS_NOVA_NETWORK Use the nova networking services instead of neutron.
    text openstack-floatingip-pool $OS_FLOATINGIP_POOL OpenStack floating IP pool to get an IP from to assign to the instance
    int openstack-ip-version=4 $OS_IP_VERSION OpenStack version of IP address assigned for the machine
    text openstack-ssh-user=root $OS_SSH_USER OpenStack SSH user
    int openstack-ssh-port=22 $OS_SSH_PORT OpenStack SSH port
    int openstack-active-timeout=200 $OS_ACTIVE_TIMEOUT OpenStack active timeout
    bool openstack-config-drive $OS_CONFIG_DRIVE Enables the OpenStack config drive for the instance
    text openstack-metadata $OS_METADATA OpenStack Instance Metadata (e.g. key1,value1,key2,value2)
    """

  static let rackspace = """
    text rackspace-username $OS_USERNAME Rackspace account username
    text rackspace-api-key $OS_API_KEY Rackspace API key
    text rackspace-region=IAD $OS_REGION_NAME Rackspace region name
    text rackspace-endpoint-type=publicURL $OS_ENDPOINT_TYPE Rackspace endpoint type (adminURL, internalURL or the default publicURL)
    text rackspace-image-id $OS_IMAGE_ID Rackspace image ID. Default: Ubuntu 16.04 LTS (Xenial Xerus) (PVHVM)
    text rackspace-flavor-id=general1-1 $OS_FLAVOR_ID Rackspace flavor ID. Default: General Purpose 1GB
    text rackspace-ssh-user=root $OS_SSH_USER SSH user for the newly booted machine. Set to root by default
    int rackspace-ssh-port=22 $OS_SSH_PORT SSH port for the newly booted machine. Set to 22 by default
    text rackspace-docker-install=true Set if docker have to be installed on the machine
    int rackspace-active-timeout=300 $OS_ACTIVE_TIMEOUT Rackspace active timeout
    """

  static let softlayer = """
    int softlayer-memory=1024 $SOFTLAYER_MEMORY Memory in MB for machine
    int softlayer-disk-size=0 $SOFTLAYER_DISK_SIZE Disk size for machine, a value of 0 uses the default size on softlayer
    text softlayer-user $SOFTLAYER_USER softlayer user account name
    text softlayer-api-key $SOFTLAYER_API_KEY softlayer user API key
    text softlayer-region=dal01 $SOFTLAYER_REGION softlayer region for machine
    int softlayer-cpu=1 $SOFTLAYER_CPU number of CPU's for the machine
    text softlayer-hostname $SOFTLAYER_HOSTNAME hostname for the machine - defaults to machine name
    text softlayer-domain $SOFTLAYER_DOMAIN domain name for machine
    text softlayer-api-endpoint=https://api.softlayer.com/rest/v3 $SOFTLAYER_API_ENDPOINT softlayer api endpoint to use
    bool softlayer-hourly-billing $SOFTLAYER_HOURLY_BILLING set hourly billing for machine - on by default
    bool softlayer-local-disk $SOFTLAYER_LOCAL_DISK use machine local disk instead of softlayer SAN
    bool softlayer-private-net-only $SOFTLAYER_PRIVATE_NET Use only private networking
    text softlayer-image=UBUNTU_LATEST $SOFTLAYER_IMAGE OS image for machine
    int softlayer-public-vlan-id $SOFTLAYER_PUBLIC_VLAN_ID
    int softlayer-private-vlan-id $SOFTLAYER_PRIVATE_VLAN_ID
    int softlayer-network-max-speed=100 $SOFTLAYER_NETWORK_MAX_SPEED Max speed of public and private network
    """

  static let vmwarevcloudair = """
    text vmwarevcloudair-username $VCLOUDAIR_USERNAME vCloud Air username
    text vmwarevcloudair-password $VCLOUDAIR_PASSWORD vCloud Air password
    text vmwarevcloudair-computeid $VCLOUDAIR_COMPUTEID vCloud Air Compute ID (if using Dedicated Cloud)
    text vmwarevcloudair-vdcid $VCLOUDAIR_VDCID vCloud Air VDC ID
    text vmwarevcloudair-orgvdcnetwork $VCLOUDAIR_ORGVDCNETWORK vCloud Air Org VDC Network (Default is <vdcid>-default-routed)
    text vmwarevcloudair-edgegateway $VCLOUDAIR_EDGEGATEWAY vCloud Air Org Edge Gateway (Default is <vdcid>)
    text vmwarevcloudair-publicip $VCLOUDAIR_PUBLICIP vCloud Air Org Public IP to use
    text vmwarevcloudair-catalog=Public·Catalog $VCLOUDAIR_CATALOG vCloud Air Catalog (default is Public Catalog)
    text vmwarevcloudair-catalogitem=Ubuntu·Server·12.04·LTS·(amd64·20150127) $VCLOUDAIR_CATALOGITEM vCloud Air Catalog Item (default is Ubuntu Precise)
    int vmwarevcloudair-cpu-count=1 $VCLOUDAIR_CPU_COUNT vCloud Air VM Cpu Count (default 1)
    int vmwarevcloudair-memory-size=2048 $VCLOUDAIR_MEMORY_SIZE vCloud Air VM Memory Size in MB (default 2048)
    int vmwarevcloudair-ssh-port=22 $VCLOUDAIR_SSH_PORT vCloud Air SSH port
    int vmwarevcloudair-docker-port=2376 $VCLOUDAIR_DOCKER_PORT vCloud Air Docker port
    """
}
