using System.Net;

namespace DynaCluster.Server.Options;

public sealed partial class OptionsBinder
{
    private ServerOptions WithDax(ServerOptions options)
    {
        int? port = OptionalPort(OptionTable.DaxPort);
        if (port is not null && !options.IsRouter)
        {
            _faults.Add("--dax-port needs the router role. Add router to --roles, or remove --dax-port.");
        }

        IPEndPoint? address = null;
        if (values.Find(OptionTable.DaxAdvertise) is { } text)
        {
            if (!IPEndPoint.TryParse(text, out address) || address.Port == 0 || address.Address.Equals(IPAddress.Any)
                || address.Address.Equals(IPAddress.IPv6Any))
            {
                Fault(OptionTable.DaxAdvertise, "must be an IP address and a port, such as 10.0.0.5:8111");
            }
            else if (values.Find(OptionTable.DaxPort) is null)
            {
                _faults.Add("--dax-advertise needs a DAX listener. Add --dax-port.");
            }
        }

        return options with { DaxPort = port, DaxAdvertise = address };
    }
}
