namespace OrleansMl.Core.Operations;

/// <summary>Builds notification subjects.</summary>
public static class Notices
{
    public static string Data(string dataset) => $"data/{dataset}";

    public static string Flow(string flow) => $"flow/{flow}";

    /// <summary>Returns the subject of a model whose outcomes suffice for a cycle of continuous training.</summary>
    public static string Outcomes(string model) => $"outcomes/{model}";

    /// <summary>Returns a topic's subject. Its events are delivered directly.</summary>
    public static string Topic(string topic) => $"topic/{topic}";

    /// <summary>Returns the subject of a model's alerts.</summary>
    public static string Alert(string model) => $"alerts/{model}";
}
