using System.ComponentModel;
using System.Runtime.InteropServices;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>Kernel receive timestamps, which exclude the caller's scheduling delay. 64-bit Linux only.</summary>
internal static unsafe partial class ArrivalTimes
{
    private const int LevelSocket = 1;

    // SO_TIMESTAMPNS; messages carry the time under the same number.
    private const int Timestamp = 35;

    public static void Enable(int socket)
    {
        var on = 1;
        if (SetOption(socket, LevelSocket, Timestamp, &on, sizeof(int)) != 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    /// <summary>Receives at least one byte.</summary>
    /// <param name="socket">A blocking socket.</param>
    /// <param name="arrived">The arrival time of the last byte; the read time if the kernel recorded none.</param>
    /// <returns>Bytes; 0 at the end.</returns>
    public static int Receive(int socket, Span<byte> buffer, out DateTime arrived)
    {
        Control control = default;
        nint count;
        fixed (byte* start = buffer)
        {
            var part = new Part { Start = start, Length = (nuint)buffer.Length };
            var message = new Message
            {
                Parts = &part,
                PartCount = 1,
                Control = &control,
                ControlLength = (nuint)sizeof(Control),
            };
            count = ReceiveMessage(socket, &message, 0);
        }
        if (count < 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        arrived =
            control.Type == Timestamp
                ? DateTime
                    .UnixEpoch.AddSeconds(control.Seconds)
                    .AddTicks(control.Nanoseconds / TimeSpan.NanosecondsPerTick)
                : TimeProvider.System.GetUtcNow().UtcDateTime;
        return (int)count;
    }

    [LibraryImport("libc", EntryPoint = "setsockopt", SetLastError = true)]
    private static partial int SetOption(
        int socket,
        int level,
        int option,
        void* value,
        int length
    );

    [LibraryImport("libc", EntryPoint = "recvmsg", SetLastError = true)]
    private static partial nint ReceiveMessage(int socket, Message* message, int flags);

    [StructLayout(LayoutKind.Sequential)]
    private struct Part
    {
        public byte* Start;
        public nuint Length;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Message
    {
        public void* Name;
        public uint NameLength;
        public Part* Parts;
        public nuint PartCount;
        public void* Control;
        public nuint ControlLength;
        public int Flags;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Control
    {
        public nuint Length;
        public int Level;
        public int Type;
        public long Seconds;
        public long Nanoseconds;
    }
}
