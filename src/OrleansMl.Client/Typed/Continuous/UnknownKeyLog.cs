using Microsoft.Extensions.Logging;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Logs the reports whose key matches nothing, at most once a minute. A key may be a person's, so only its form is shown. Thread-safe.</summary>
internal sealed partial class UnknownKeyLog(ILogger logger, string model, TimeProvider time)
{
    private const int MaxShownLength = 40;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private DateTimeOffset _loggedAt;
    private long _count;

    public void Add(string key)
    {
        long count;
        lock (_lock)
        {
            count = ++_count;
            var now = time.GetUtcNow();
            if (now - _loggedAt < Period)
                return;
            _loggedAt = now;
        }

        LogUnknown(logger, model, string.Concat(key.Take(MaxShownLength).Select(Mask)), count);
    }

    private static char Mask(char character) =>
        char.IsDigit(character) ? '9'
        : char.IsUpper(character) ? 'A'
        : character is ' ' or '-' or '_' or '.' or ':' or '/' or '@' ? character
        : 'a';

    [LoggerMessage(
        LogLevel.Warning,
        "An outcome of model {Model} was not counted, because no stored prediction and no open training row has its key, which has the form '{Form}'. Check that the report passes the value of the Key property. This process has had {Count} such outcomes, and logs one a minute"
    )]
    private static partial void LogUnknown(ILogger logger, string model, string form, long count);
}
