namespace OrleansMl.Cluster.Tests.Serving.Soak;

/// <param name="Minutes">Minutes of load; in each the alias and the split change, one silo is killed and one added.</param>
/// <param name="Seed">Seeds the fault schedule, the calls and their rows.</param>
/// <param name="Rate">The maximum total calls per second.</param>
internal sealed record SoakSettings(int Minutes, int Seed, int Rate)
{
    /// <summary>Callers; each waits for its answer before it calls again, so that a slow cluster is not overrun.</summary>
    public const int Callers = 24;

    /// <summary>The silo that is never killed: its memory is watched.</summary>
    public const string Survivor = "silo-1";

    /// <summary>The silos' own refresh time, the default of <c>Routing:RefreshSeconds</c>.</summary>
    public static readonly TimeSpan Refresh = TimeSpan.FromSeconds(1);

    /// <summary>Maximum growth of the surviving silo's resident memory, in bytes per minute: 116 bytes per call at 150 calls per second.</summary>
    public const double ResidentBound = 1 << 20;

    /// <summary>Maximum growth of the managed heap, in bytes per minute.</summary>
    public const double HeapBound = 1 << 19;

    /// <summary>Minutes before memory is judged: models are loaded, pools filled, code compiled in its last tier.</summary>
    public double WarmUpMinutes => Math.Min(5, Minutes / 4.0);
}
