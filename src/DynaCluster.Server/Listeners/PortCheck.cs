using System.Net;
using System.Net.Sockets;
using DynaCluster.Consensus.Ports;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// Checks all ports before any listener opens and before a long recovery, so that all ports in use are reported
/// together.
/// </summary>
public static class PortCheck
{
    /// <exception cref="StartRefusedException">A port that this server must have cannot be had.</exception>
    public static void Run(ServerOptions options)
    {
        List<Binding> doors =
        [
            new(OptionTable.GrpcPort, new(options.GrpcBind, options.GrpcPort ?? ServerOptions.GrpcPortDefault),
                IsNeeded: options.GrpcPort is not null),
            new(OptionTable.NodePort, new(options.GrpcBind, options.NodePort ?? ServerOptions.NodePortDefault),
                IsNeeded: options.NodePort is not null),
            new(OptionTable.AdminPort, new(options.AdminBind, options.AdminPort), IsNeeded: true),
        ];
        if (options.IsRouter)
        {
            doors.Insert(0, new(OptionTable.Port, new(options.Bind, options.Port), IsNeeded: true));
        }

        if (options.DaxPort is { } dax)
        {
            doors.Add(new(OptionTable.DaxPort, new(options.GrpcBind, dax), IsNeeded: true));
        }

        (Binding Door, SocketException? Fault)[] taken = doors
            .Select(static door => (Door: door, Fault: FindFault(door.Address)))
            .Where(static one => one.Fault is not null)
            .ToArray();
        if (taken.Any(static one => one.Door.IsNeeded))
        {
            string others = string.Join(' ', taken.Where(static one => one.Door.IsNeeded)
                .Select(static one => $"--{one.Door.Option.Name} N"));
            throw StartRefusedException.CannotStart(
                string.Concat(taken.Select(static one => Describe(one.Door.Address, one.Fault!) + Environment.NewLine))
                + $"Stop the processes that use these ports, or choose others with {others} (0 selects a free port).");
        }
    }

    /// <returns>Why it cannot be had right now; null: it can.</returns>
    private static SocketException? FindFault(IPEndPoint endPoint)
    {
        try
        {
            HeldPort.Listen(endPoint).Dispose();
            return null;
        }
        catch (SocketException e)
        {
            return e;
        }
    }

    private static string Describe(IPEndPoint address, SocketException fault)
        => fault.SocketErrorCode == SocketError.AddressAlreadyInUse
            ? $"Port {address.Port} on {address.Address} is in use."
            : $"Cannot listen on port {address.Port} of {address.Address}: {fault.Message}.";

    /// <param name="IsNeeded">Exactly this port is required. Some ports fall back to a free one if the user did not
    /// specify them.</param>
    private sealed record Binding(OptionDefinition Option, IPEndPoint Address, bool IsNeeded);
}
