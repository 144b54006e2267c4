namespace OrleansMl.Client.Typed.Tasks;

/// <summary>The output types of tasks, as configurations and signatures spell them.</summary>
internal static class TaskTypes
{
    public const string Anomaly = "anomaly";
    public const string Forecast = "forecast";
    public const string Ranking = "ranking";
    public const string Recommendation = "recommendation";
}
