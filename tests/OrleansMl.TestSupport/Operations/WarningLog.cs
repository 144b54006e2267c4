using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace OrleansMl.TestSupport.Operations;

/// <summary>A logger that keeps the messages of warnings and errors.</summary>
public sealed class WarningLog<T> : ILogger<T>
{
    private readonly ConcurrentQueue<string> _messages = new();

    public IReadOnlyCollection<string> Messages => _messages;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (IsEnabled(logLevel))
            _messages.Enqueue(formatter(state, exception));
    }
}
