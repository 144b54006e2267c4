using System.Globalization;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>Reads which feature views and columns the option <c>Yaml</c> joins. The client has no YAML parser, and the cluster validates the text.</summary>
internal static partial class JoinedViews
{
    private const int TimeoutMilliseconds = 10_000;

    [GeneratedRegex(@"[\w.@-]+", RegexOptions.None, TimeoutMilliseconds)]
    private static partial Regex Word { get; }

    // What a join has besides its view's name, in flow style and in block style.
    [GeneratedRegex(
        """\b(?:columns|keys)["']?:\s*\[[^\]]*\]|\bprefix["']?:\s*[^\s,}]*|\b(?:view|columns|keys)["']?:""",
        RegexOptions.None,
        TimeoutMilliseconds
    )]
    private static partial Regex Settings { get; }

    /// <summary>Returns the text of a top-level key's value, without comments; empty if the key is missing.</summary>
    public static string ValueOf(string? yaml, string key)
    {
        var lines = (yaml ?? "")
            .Split('\n')
            .Select(line => line.Split('#')[0])
            .SkipWhile(line => !line.StartsWith($"{key}:", StringComparison.Ordinal))
            .ToList();
        return lines.Count == 0
            ? ""
            : string.Join(
                '\n',
                lines
                    .Skip(1)
                    .TakeWhile(line => line.Length == 0 || !char.IsLetter(line[0]))
                    .Prepend(lines[0][(key.Length + 1)..])
            );
    }

    /// <summary>Returns the names that may be columns which the joins need: the time and the keys.</summary>
    public static async Task<HashSet<string>> FindColumnsAsync(
        IClusterCalls cluster,
        string? yaml,
        CancellationToken cancellationToken
    )
    {
        var features = ValueOf(yaml, "features");
        if (features.Length == 0)
            return [];

        HashSet<string> columns = [.. WordsOf(features), .. WordsOf(ValueOf(yaml, "time"))];
        foreach (var reference in WordsOf(Settings.Replace(features, " ")).Distinct())
        {
            if (await FindAsync(cluster, reference.Split('@')[0], cancellationToken) is { } view)
                columns.UnionWith(view.Keys);
        }
        return columns;
    }

    /// <summary>Checks whether a view has got a new version since a run joined it, and the document asks for the newest one.</summary>
    public static async Task<bool> HaveChangedAsync(
        IClusterCalls cluster,
        TrainingRunSnapshot run,
        string document,
        CancellationToken cancellationToken
    )
    {
        var used = run.Spec.Data?.Inputs.Select(input => input.Feature?.View).OfType<string>();
        var named = WordsOf(ValueOf(document, "features")).ToHashSet(StringComparer.Ordinal);
        foreach (var id in used?.Distinct() ?? [])
        {
            if (
                id.Split('@') is [var name, var version]
                && named.Contains(name)
                && await FindAsync(cluster, name, cancellationToken) is { } view
                && view.Version.ToString(CultureInfo.InvariantCulture) != version
            )
                return true;
        }
        return false;
    }

    private static IEnumerable<string> WordsOf(string text) =>
        Word.Matches(text).Select(match => match.Value);

    private static async Task<FeatureViewSnapshot?> FindAsync(
        IClusterCalls cluster,
        string name,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return ResourceName.IsValid(name)
                ? await cluster.GetViewAsync(name, cancellationToken)
                : null;
        }
        catch (OrleansMlException error)
            when (error.Status
                    is System.Net.HttpStatusCode.NotFound
                        or System.Net.HttpStatusCode.Forbidden
            )
        {
            // The word was no view, or the submission will report the error.
            return null;
        }
    }
}
