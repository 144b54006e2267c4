using Orleans.Storage;
using OrleansMl.Core.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Keeps the state of grains such as <c>7</c> and <c>007</c> apart. Orleans' provider stores a key that parses as a hexadecimal number
/// by its value, so all spellings of the number would share a row. The first spelling keeps that row, where earlier releases look for
/// it, and every other one is stored under a key that is no number.
/// </summary>
internal sealed class NumericGrainKeys(IGrainStorage provider, Database database)
{
    /// <summary>Returns the ID under which a grain's state is stored, and claims the number's row for the grain if it is free.</summary>
    public async ValueTask<GrainId> ClaimAsync(string stateName, GrainId grainId)
    {
        if (NumberOf(grainId) is not { } number)
            return grainId;

        var kind = KindOf(stateName);
        var owners = await FindOwnersAsync(kind, number)
            ?? await AssignAsync(kind, number, grainId);
        return Locate(grainId, owners);
    }

    /// <summary>Returns the ID under which a grain's state is stored. Looking up a name that does not exist claims nothing.</summary>
    public async ValueTask<GrainId> FindAsync<T>(string stateName, GrainId grainId)
    {
        if (NumberOf(grainId) is not { } number)
            return grainId;
        if (await FindOwnersAsync(KindOf(stateName), number) is { } owners)
            return Locate(grainId, owners);

        var probe = new GrainState<T>();
        await provider.ReadStateAsync(stateName, grainId, probe, CancellationToken.None);
        return probe.RecordExists ? await ClaimAsync(stateName, grainId) : Escape(grainId);
    }

    private static string? NumberOf(GrainId grainId) =>
        !grainId.TryGetGuidKey(out _, out _)
        && grainId.TryGetIntegerKey(out var value, out var extension)
            ? $"{value:x}{(extension is null ? "" : $"+{extension}")}"
            : null;

    /// <summary>Returns the catalog kind of the resource that a state belongs to. All states of a resource have the same owners.</summary>
    public static string KindOf(string stateName) =>
        stateName switch
        {
            "pseudonym-key" => CatalogKinds.Dataset,
            "report-queue" => CatalogKinds.Model,
            _ when stateName.StartsWith("model-", StringComparison.Ordinal) => CatalogKinds.Model,
            _ => stateName,
        };

    private static GrainId Locate(GrainId grainId, string owners) =>
        $" {owners} ".Contains(Invariant($" {grainId.Key} "), StringComparison.Ordinal)
            ? grainId
            : Escape(grainId);

    private static GrainId Escape(GrainId grainId) =>
        GrainId.Create(grainId.Type, Invariant($"={grainId.Key}"));

    private async Task<string?> FindOwnersAsync(string kind, string number) =>
        await database.ScalarAsync(
            "read the owners of a numeric name",
            "SELECT owners FROM oml_numeric_key WHERE kind = @kind AND number = @number",
            CancellationToken.None,
            ("kind", kind),
            ("number", number)
        ) as string;

    // A resource enters the catalog after its first write, so any spelling found there was created by an earlier release. If that
    // release merged two spellings, both keep the merged state.
    private async Task<string> AssignAsync(string kind, string number, GrainId claimant)
    {
        var existing = await database.QueryAsync(
            "find the spellings of a numeric name",
            "SELECT key FROM oml_catalogue WHERE kind = @kind AND (key = @number OR (key >= '0' AND key < '1' AND ltrim(key, '0') = ltrim(@number, '0')))",
            row => row.GetString(0),
            CancellationToken.None,
            ("kind", kind),
            ("number", number)
        );
        await database.RunAsync(
            "claim a numeric name",
            "INSERT INTO oml_numeric_key (kind, number, owners) VALUES (@kind, @number, @owners) ON CONFLICT DO NOTHING",
            CancellationToken.None,
            ("kind", kind),
            ("number", number),
            ("owners", string.Join(' ', existing.DefaultIfEmpty(Invariant($"{claimant.Key}"))))
        );
        return (await FindOwnersAsync(kind, number))!;
    }
}
