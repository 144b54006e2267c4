namespace OrleansMl.Federated.Tests.Fleets;

/// <summary>A clock that an event loop sets. It starts at midnight UTC.</summary>
internal sealed class VirtualClock : TimeProvider
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public double Seconds { get; set; }

    public static double SecondsOf(DateTimeOffset time) => (time - Start).TotalSeconds;

    public override DateTimeOffset GetUtcNow() => Start.AddSeconds(Seconds);
}
