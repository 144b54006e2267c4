using System.Text;
using OrleansMl.Contracts;

namespace OrleansMl.Mlflow.Stores;

/// <summary>Derives model names from MLflow's free-form names.</summary>
public static class RegistryNames
{
    /// <summary>The maximum length of a name in MLflow, in characters.</summary>
    public const int MaxLength = 256;

    private const int MaxCandidates = 1000;
    private const int SuffixLength = 5;

    /// <summary>Lists model names for an MLflow name, best first: <c>Churn Model</c> gives <c>churn-model</c>, <c>churn-model-2</c>, and so on.</summary>
    /// <param name="prefix">The project's name prefix, such as <c>shop.</c>; empty for the default project.</param>
    /// <param name="name">The name without that prefix.</param>
    public static IEnumerable<string> Candidates(string prefix, string name)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(name);
        var first = ResourceName.IsValid(prefix + name) ? prefix + name : prefix + Simplify(name);
        var stem = first[..Math.Min(first.Length, ResourceName.MaxLength - SuffixLength)];
        return Enumerable
            .Range(2, MaxCandidates - 1)
            .Select(number => FormattableString.Invariant($"{stem}-{number}"))
            .Prepend(ResourceName.IsValid(first) ? first : stem);
    }

    // Dots are replaced too: otherwise 'Shop.Churn' would become a name of the project 'shop'.
    private static string Simplify(string name)
    {
        var simple = new StringBuilder();
        foreach (var character in name)
        {
            if (char.IsAsciiLetterOrDigit(character) || character == '_')
                simple.Append(char.ToLowerInvariant(character));
            else if (simple is [.., not '-'])
                simple.Append('-');
        }
        return simple.ToString().Trim('-', '_') is { Length: > 0 } text ? text : "model";
    }
}
