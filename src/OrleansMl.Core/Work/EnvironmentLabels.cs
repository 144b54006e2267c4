namespace OrleansMl.Core.Work;

/// <summary>The labels with which a silo advertises its code environments to the pool.</summary>
public static class EnvironmentLabels
{
    /// <summary>The value of every such label.</summary>
    public const string Value = "available";

    private const string Prefix = "code-environment/";

    /// <summary>Returns an environment's label.</summary>
    public static string Of(string environment) => Prefix + environment;

    /// <summary>Lists the environments that labels name.</summary>
    internal static IEnumerable<string> In(IReadOnlyDictionary<string, string> labels) =>
        labels
            .Keys.Where(label => label.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(label => label[Prefix.Length..]);
}
