namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The values of <see cref="AlertSnapshot.Kind"/>.</summary>
public static class AlertKinds
{
    /// <summary>An input or a feature view is broken.</summary>
    public const string Input = "input";

    /// <summary>Many requests are rejected as invalid.</summary>
    public const string Rejections = "rejections";

    /// <summary>The predictions have become worse, although their inputs and labels look sound.</summary>
    public const string Quality = "quality";

    /// <summary>The reported ground truth looks wrong or incomplete.</summary>
    public const string Labels = "labels";

    /// <summary>Continuous training holds rows back, or does not improve a model that gets worse.</summary>
    public const string Retraining = "retraining";
}
