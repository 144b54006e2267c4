namespace OrleansMl.Core.Features;

/// <summary>Receives feature values as they are read, each with its index among the requested features.</summary>
public interface IFeatureSink
{
    void Number(int place, double value);

    /// <summary>Receives an integer, or a timestamp in microseconds since 1970.</summary>
    void Integer(int place, long value);

    void Boolean(int place, bool value);

    void Text(int place, ReadOnlySpan<byte> utf8);

    void Missing(int place);
}
