using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace DynaCluster.Consensus.Loops;

/// <summary>Linux's edge-triggered notification of socket events. One thread waits; any thread may add a socket.
/// </summary>
public sealed partial class Epoll
{
    public const uint Readable = 0x1;
    public const uint Writable = 0x4;

    /// <summary>EPOLLERR, EPOLLHUP and EPOLLRDHUP: no more data will arrive.</summary>
    public const uint Ended = 0x8 | 0x10 | 0x2000;

    private const uint EdgeTriggered = 0x8000_0000;
    private const int CloseOnExec = 0x80000;
    private const int AddOperation = 1;
    private const int Interrupted = 4;
    private const int EventsMax = 1024;

    /// <summary>An event is 32 bits of flags and a 64-bit id. Only x64 has no padding between them.</summary>
    private static readonly int s_eventBytes = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 12 : 16;

    private readonly int _descriptor = Check(Create(CloseOnExec));
    private readonly byte[] _events = new byte[EventsMax * s_eventBytes];

    /// <summary>Reports the socket's events under an id, until the socket is closed.</summary>
    /// <exception cref="IOException">The system has no resources for it.</exception>
    public void Add(Socket socket, long id) => Add((int)socket.Handle, id, Readable | Writable | Ended);

    /// <summary>Returns an action with which any thread ends the current or the next wait, by an event with the id 0.
    /// </summary>
    public Action AddWakeUp()
    {
        // Each write is a new edge, so the 64-bit counter is never read.
        int counter = Check(CreateCounter(0, CloseOnExec));
        Add(counter, id: 0, Readable);
        return () => Check(AddToCounter(counter, 1));
    }

    /// <returns>The number of events that <see cref="EventAt"/> now returns.</returns>
    public int Wait(int milliseconds = Timeout.Infinite)
    {
        int count = Wait(_descriptor, _events, EventsMax, milliseconds);
        return count < 0 && Marshal.GetLastPInvokeError() == Interrupted ? 0 : Check(count);
    }

    public (long Id, uint Flags) EventAt(int index)
    {
        ReadOnlySpan<byte> bytes = _events.AsSpan(index * s_eventBytes, s_eventBytes);
        return (MemoryMarshal.Read<long>(bytes[^sizeof(long)..]), MemoryMarshal.Read<uint>(bytes));
    }

    private void Add(int descriptor, long id, uint flags)
    {
        Span<byte> wanted = stackalloc byte[s_eventBytes];
        MemoryMarshal.Write(wanted, flags | EdgeTriggered);
        MemoryMarshal.Write(wanted[^sizeof(long)..], id);
        Check(Control(_descriptor, AddOperation, descriptor, wanted));
    }

    private static int Check(int result)
        => result >= 0 ? result : throw new IOException($"epoll failed: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    private static partial int CreateCounter(uint value, int flags);

    [LibraryImport("libc", EntryPoint = "eventfd_write", SetLastError = true)]
    private static partial int AddToCounter(int counter, ulong value);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int Control(int epoll, int operation, int socket, ReadOnlySpan<byte> wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static partial int Wait(int epoll, Span<byte> events, int eventsMax, int milliseconds);
}
