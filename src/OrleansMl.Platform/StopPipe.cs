using System.Diagnostics;
using System.IO.Pipes;

namespace OrleansMl.Platform;

/// <summary>Replaces SIGTERM: connecting to the pipe that is named after a process requests its shutdown.</summary>
internal sealed class StopPipe : IDisposable
{
    private const int Attempts = 50;
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromMilliseconds(200);

    private readonly NamedPipeListener _listener = new(NameOf(Environment.ProcessId));
    private readonly CancellationTokenSource _disposed = new();

    public StopPipe(Action onStop) => _ = ListenAsync(onStop, _disposed.Token);

    /// <summary>Returns whether the request was delivered or the process has exited. Waits for a process that is still starting.</summary>
    public static bool TryRequest(Process process)
    {
        for (var attempt = 0; attempt < Attempts && !process.HasExited; attempt++)
        {
            using var pipe = new NamedPipeClientStream(
                ".",
                NameOf(process.Id),
                PipeDirection.InOut,
                NamedPipeListener.Options
            );
            try
            {
                pipe.Connect(AttemptTimeout);

                // Windows discards a connection that is closed before it was accepted, so wait for the other end to close it.
                _ = pipe.ReadByte();
                return true;
            }
            catch (Exception e) when (e is TimeoutException or IOException)
            {
                // The process is starting or exiting.
            }
            catch (UnauthorizedAccessException)
            {
                return false;
            }
        }
        return process.HasExited;
    }

    public void Dispose()
    {
        _disposed.Cancel();
        _disposed.Dispose();
        _listener.Dispose();
    }

    private static string NameOf(int processId) => $"oml-stop-{processId}";

    private async Task ListenAsync(Action onStop, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await using var request = await _listener.AcceptAsync(cancellationToken);
                onStop();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The caller gave up, or is another user.
            }
        }
    }
}
