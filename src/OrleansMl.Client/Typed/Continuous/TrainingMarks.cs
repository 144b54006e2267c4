using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>
/// Records with an alias which options were last trained for a class. Unlike a run, an alias outlasts retention and rollbacks, and is
/// deleted with its model.
/// </summary>
internal sealed class TrainingMarks(string rowClass, string options)
{
    private const string Prefix = "app-";
    private const int HashLength = 8;

    // As many as the classes whose versions a model remembers.
    private const int MaxOtherClasses = 8;

    private readonly string _ofClass = $"{Prefix}{rowClass[..HashLength]}-";

    private string Alias => _ofClass + options[..HashLength];

    /// <summary>Returns the version that was trained for the class and the options; null if there is none.</summary>
    public int? Find(ModelSnapshot? model) =>
        model is not null && model.Aliases.TryGetValue(Alias, out var version) ? version : null;

    public async Task SetAsync(
        IClusterCalls cluster,
        string model,
        int version,
        CancellationToken cancellationToken
    )
    {
        const string Reason = "AddModel trained it";
        var others = (await cluster.FindModelAsync(model, cancellationToken))
            ?.Aliases.Where(each => each.Key != Alias && IsMark(each.Key))
            .OrderByDescending(each => each.Value)
            .Select(each => each.Key)
            .ToLookup(alias => alias.StartsWith(_ofClass, StringComparison.Ordinal));

        // Removed first, so that a crash cannot leave earlier options marked as the current ones.
        foreach (var alias in others?[true].Concat(others[false].Skip(MaxOtherClasses)) ?? [])
        {
            try
            {
                await cluster.MoveAliasAsync(
                    model,
                    alias,
                    version: null,
                    "AddModel trained another version",
                    cancellationToken
                );
            }
            catch (OrleansMlException error) when (error.Code == OrleansMlErrorCodes.NotFound)
            {
                // Another silo was first.
            }
        }
        await cluster.MoveAliasAsync(model, Alias, version, Reason, cancellationToken);
    }

    private static bool IsMark(string alias) =>
        alias.StartsWith(Prefix, StringComparison.Ordinal)
        && alias[Prefix.Length..].Split('-')
            is [{ Length: HashLength }, { Length: HashLength }] parts
        && parts.All(part => part.All(char.IsAsciiHexDigitLower));
}
