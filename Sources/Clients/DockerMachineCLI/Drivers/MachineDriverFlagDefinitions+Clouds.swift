// Flags of the drivers for clouds, from amazonec2 to google.
//
// Each line defines a flag: its type, name, optional default, optional environment variable, and help text.
// Source: docker/machine v0.16.2 `drivers/*` (`GetCreateFlags`).

extension MachineDriverFlagDefinitions {
  static let amazonec2 = """
    text amazonec2-access-key $AWS_ACCESS_KEY_ID AWS Access Key
    text amazonec2-secret-key $AWS_SECRET_ACCESS_KEY AWS Secret Key
    text amazonec2-session-token $AWS_SESSION_TOKEN AWS Session Token
    text amazonec2-ami $AWS_AMI AWS machine image
    text amazonec2-region=us-east-1 $AWS_DEFAULT_REGION AWS region
    text amazonec2-vpc-id $AWS_VPC_ID AWS VPC id
    text amazonec2-zone=a $AWS_ZONE AWS zone for instance (i.e. a,b,c,d,e)
    text amazonec2-subnet-id $AWS_SUBNET_ID AWS VPC subnet id
    bool amazonec2-security-group-readonly $AWS_SECURITY_GROUP_READONLY Skip adding default rules to security groups
    list amazonec2-security-group $AWS_SECURITY_GROUP AWS VPC security group
    list amazonec2-open-port Make the specified port number accessible from the Internet
    text amazonec2-tags $AWS_TAGS AWS Tags (e.g. key1,value1,key2,value2)
    text amazonec2-instance-type=t2.micro $AWS_INSTANCE_TYPE AWS instance type
    text amazonec2-device-name=/dev/sda1 $AWS_DEVICE_NAME AWS root device name
    int amazonec2-root-size=16 $AWS_ROOT_SIZE AWS root disk size (in GB)
    text amazonec2-volume-type=gp2 $AWS_VOLUME_TYPE Amazon EBS volume type
    text amazonec2-iam-instance-profile $AWS_INSTANCE_PROFILE AWS IAM Instance Profile
    int amazonec2-ssh-port=22 $AWS_SSH_PORT SSH port
    text amazonec2-ssh-user=ubuntu $AWS_SSH_USER SSH username
    bool amazonec2-request-spot-instance Set this flag to request spot instance
    text amazonec2-spot-price=0.50 AWS spot instance bid price (in dollar)
    int amazonec2-block-duration-minutes=0 AWS spot instance duration in minutes (60, 120, 180, 240, 300, or 360)
    bool amazonec2-private-address-only Only use a private IP address
    bool amazonec2-use-private-address Force the usage of private IP address
    bool amazonec2-monitoring Set this flag to enable CloudWatch monitoring
    bool amazonec2-use-ebs-optimized-instance Create an EBS optimized instance
    text amazonec2-ssh-keypath $AWS_SSH_KEYPATH SSH Key for Instance
    text amazonec2-keypair-name $AWS_KEYPAIR_NAME AWS keypair to use; requires --amazonec2-ssh-keypath
    int amazonec2-retries=5 Set retry count for recoverable failures (use -1 to disable)
    text amazonec2-endpoint $AWS_ENDPOINT Optional endpoint URL (hostname only or fully qualified URI)
    bool amazonec2-insecure-transport $AWS_INSECURE_TRANSPORT Disable SSL when sending requests
    text amazonec2-userdata $AWS_USERDATA path to file with cloud-init user data
    """

  static let azure = """
    text azure-environment=AzurePublicCloud $AZURE_ENVIRONMENT Azure environment (e.g. AzurePublicCloud, AzureChinaCloud)
    text azure-subscription-id $AZURE_SUBSCRIPTION_ID Azure Subscription ID
    text azure-resource-group=docker-machine $AZURE_RESOURCE_GROUP Azure Resource Group name (will be created if missing)
    text azure-ssh-user=docker-user $AZURE_SSH_USER Username for SSH login
    int azure-docker-port=2376 $AZURE_DOCKER_PORT Port number for Docker engine
    text azure-location=westus $AZURE_LOCATION Azure region to create the virtual machine
    text azure-size=Standard_A2 $AZURE_SIZE Size for Azure Virtual Machine
    text azure-image=canonical:UbuntuServer:16.04.0-LTS:latest $AZURE_IMAGE Azure virtual machine OS image
    text azure-vnet=docker-machine-vnet $AZURE_VNET Azure Virtual Network name to connect the virtual machine (in [resourcegroup:]name format)
    text azure-subnet=docker-machine $AZURE_SUBNET Azure Subnet Name to be used within the Virtual Network
    text azure-subnet-prefix=192.168.0.0/16 $AZURE_SUBNET_PREFIX Private CIDR block to be used for the new subnet, should comply RFC 1918
    text azure-availability-set=docker-machine $AZURE_AVAILABILITY_SET Azure Availability Set to place the virtual machine into
    text azure-custom-data $AZURE_CUSTOM_DATA_FILE Path to file with custom-data
    text azure-private-ip-address Specify a static private IP address for the machine
    text azure-storage-type=Standard_LRS $AZURE_STORAGE_TYPE Type of Storage Account to host the OS Disk for the machine
    bool azure-use-private-ip Use private IP address of the machine to connect
    bool azure-no-public-ip Do not create a public IP address for the machine
    bool azure-static-public-ip Assign a static public IP address to the machine
    text azure-dns $AZURE_DNS_LABEL A unique DNS label for the public IP adddress
    list azure-open-port Make the specified port number accessible from the Internet
    text azure-client-id $AZURE_CLIENT_ID Azure Service Principal Account ID (optional, browser auth is used if not specified)
    text azure-client-secret $AZURE_CLIENT_SECRET Azure Service Principal Account password (optional, browser auth is used if not specified)
    """

  static let digitalocean = """
    text digitalocean-access-token $DIGITALOCEAN_ACCESS_TOKEN Digital Ocean access token
    text digitalocean-ssh-user=root $DIGITALOCEAN_SSH_USER SSH username
    text digitalocean-ssh-key-fingerprint $DIGITALOCEAN_SSH_KEY_FINGERPRINT SSH key fingerprint
    text digitalocean-ssh-key-path $DIGITALOCEAN_SSH_KEY_PATH SSH private key path
    int digitalocean-ssh-port=22 $DIGITALOCEAN_SSH_PORT SSH port
    text digitalocean-image=ubuntu-16-04-x64 $DIGITALOCEAN_IMAGE Digital Ocean Image
    text digitalocean-region=nyc3 $DIGITALOCEAN_REGION Digital Ocean region
    text digitalocean-size=s-1vcpu-1gb $DIGITALOCEAN_SIZE Digital Ocean size
    bool digitalocean-ipv6 $DIGITALOCEAN_IPV6 enable ipv6 for droplet
    bool digitalocean-private-networking $DIGITALOCEAN_PRIVATE_NETWORKING enable private networking for droplet
    bool digitalocean-backups $DIGITALOCEAN_BACKUPS enable backups for droplet
    text digitalocean-userdata $DIGITALOCEAN_USERDATA path to file with cloud-init user-data
    bool digitalocean-monitoring $DIGITALOCEAN_MONITORING enable monitoring for droplet
    text digitalocean-tags $DIGITALOCEAN_TAGS comma-separated list of tags to apply to the Droplet
    """

  static let exoscale = """
    text exoscale-url $EXOSCALE_ENDPOINT exoscale API endpoint
    text exoscale-api-key $EXOSCALE_API_KEY exoscale API key
    text exoscale-api-secret-key $EXOSCALE_API_SECRET exoscale API secret key
    text exoscale-instance-profile=Small $EXOSCALE_INSTANCE_PROFILE exoscale instance profile (Small, Medium, Large, ...)
    int exoscale-disk-size=50 $EXOSCALE_DISK_SIZE exoscale disk size (10, 50, 100, 200, 400)
    text exoscale-image=Linux·Ubuntu·16.04·LTS·64-bit $EXOSCALE_IMAGE exoscale image template
    list exoscale-security-group $EXOSCALE_SECURITY_GROUP exoscale security group
    text exoscale-availability-zone=CH-DK-2 $EXOSCALE_AVAILABILITY_ZONE exoscale availability zone
    text exoscale-ssh-user $EXOSCALE_SSH_USER name of the ssh user
    text exoscale-ssh-key $EXOSCALE_SSH_KEY path to the SSH user private key
    text exoscale-userdata $EXOSCALE_USERDATA path to file with cloud-init user-data
    list exoscale-affinity-group $EXOSCALE_AFFINITY_GROUP exoscale affinity group
    """

  static let google = """
    text google-zone=us-central1-a $GOOGLE_ZONE GCE Zone
    text google-machine-type=n1-standard-1 $GOOGLE_MACHINE_TYPE GCE Machine Type
    text google-machine-image=ubuntu-os-cloud/global/images/ubuntu-1604-xenial-v20170721 $GOOGLE_MACHINE_IMAGE GCE Machine Image Absolute URL
    text google-username=docker-user $GOOGLE_USERNAME GCE User Name
    text google-project $GOOGLE_PROJECT GCE Project
    text google-service-account=default $GOOGLE_SERVICE_ACCOUNT GCE Service Account for the VM (email address)
    text google-scopes=https://www.googleapis.com/auth/devstorage.read_only,https://www.googleapis.com/auth/logging.write,https://www.googleapis.com/auth/monitoring.write $GOOGLE_SCOPES GCE Scopes (comma-separated if multiple scopes)
    int google-disk-size=10 $GOOGLE_DISK_SIZE GCE Instance Disk Size (in GB)
    text google-disk-type=pd-standard $GOOGLE_DISK_TYPE GCE Instance Disk type
    text google-network=default $GOOGLE_NETWORK Specify network in which to provision vm
    text google-subnetwork $GOOGLE_SUBNETWORK Specify subnetwork in which to provision vm
    text google-address $GOOGLE_ADDRESS GCE Instance External IP
    bool google-preemptible $GOOGLE_PREEMPTIBLE GCE Instance Preemptibility
    text google-tags $GOOGLE_TAGS GCE Instance Tags (comma-separated)
    bool google-use-internal-ip $GOOGLE_USE_INTERNAL_IP Use internal GCE Instance IP rather than public one
    bool google-use-internal-ip-only $GOOGLE_USE_INTERNAL_IP_ONLY Configure GCE instance to not have an external IP address
    bool google-use-existing $GOOGLE_USE_EXISTING Don't create a new VM, use an existing one
    list google-open-port Make the specified port number accessible from the Internet, e.g, 8080/tcp
    """
}
