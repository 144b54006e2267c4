using OrleansMl.Hosting.Operations;

namespace OrleansMl.Silo.Operations;

/// <summary>Ends a silo that was declared dead. Orleans would abort, and a core dump holds keys and personal data.</summary>
internal sealed class FatalExit : IFatalErrorHandler
{
    private const int Removed = 3;

    public bool IsUnexpected(Exception exception) => exception is not ThreadAbortException;

    public void OnFatalException(
        object? sender = null,
        string? context = null,
        Exception? exception = null
    )
    {
        // The logger writes on another thread, which would not get to it.
        System.Console.Error.WriteLine(
            $"error: The silo must exit, and rejoins when it is restarted. {context} {exception}".TrimEnd()
        );
        NativeEnvironment.ExitAtOnce(Removed);
    }
}
