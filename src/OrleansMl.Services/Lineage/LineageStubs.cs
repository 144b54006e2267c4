using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Lineage;

/// <summary>Marks deleted resources in the lineage, and reduces purged ones to stubs. Every call is idempotent.</summary>
public sealed class LineageStubs(ICatalog catalog, Derivations derivations, TimeProvider time)
{
    private const int KeptModelStubs = 100;

    public static bool IsPurged(Derivation step) => step is { DeletedAt: not null, Hash: "" };

    /// <summary>Returns the step that produced a node.</summary>
    public Task<Derivation?> FindAsync(string node, CancellationToken cancellationToken) =>
        FindAsync(node, node, cancellationToken);

    public async Task MarkAsync(string node, bool isDeleted, CancellationToken cancellationToken)
    {
        if (await FindAsync(node, cancellationToken) is { } step && !IsPurged(step))
            await derivations.RecordAsync(
                step with
                {
                    DeletedAt = isDeleted ? time.GetUtcNow() : null,
                },
                cancellationToken
            );
    }

    /// <summary>Keeps the node's own row, and the rows that can still connect resources that exist.</summary>
    public async Task PurgeAsync(string node, CancellationToken cancellationToken)
    {
        if (await FindAsync(node, cancellationToken) is not { } step || IsPurged(step))
            return;

        // An inbox recognizes the files that it has imported by their sources, or else by the text and the inputs.
        var stub = step with { DeletedAt = step.DeletedAt ?? time.GetUtcNow(), Hash = "" };
        if (step.Sources is not null)
            stub = stub with
            {
                Text = "",
                Inputs =
                [
                    .. step.Inputs.Where(input =>
                        !input.StartsWith("file/", StringComparison.Ordinal)
                    ),
                ],
            };

        foreach (var key in step.Inputs.Except(stub.Inputs).Append(step.Hash))
            await RemoveAsync(key, node, cancellationToken);

        foreach (var input in stub.Inputs)
        {
            if (
                await FindAsync(input, cancellationToken) is { } source
                && await IsUselessAsync(source, stub, cancellationToken)
            )
                await RemoveAsync(input, node, cancellationToken);
            else
                await WriteAsync(input, stub, cancellationToken);
        }

        foreach (var use in await derivations.FindUsesAsync(node, cancellationToken))
        {
            if (await IsUselessAsync(stub, use, cancellationToken))
                await RemoveAsync(node, use.Made, cancellationToken);
        }

        await WriteAsync(node, stub, cancellationToken);
    }

    /// <summary>
    /// Removes the stub that a newly purged model version displaces, unless something other than an update on a topic's events was derived
    /// from it. The stubs of imported files stay, because they record where the rows of later versions came from.
    /// </summary>
    public async Task ExpireAsync(ModelVersionId purged, CancellationToken cancellationToken)
    {
        if (purged.Version <= KeptModelStubs)
            return;

        var node = LineageNodeIds.Of(
            new ModelVersionId(purged.Name, purged.Version - KeptModelStubs)
        );
        if (await FindAsync(node, cancellationToken) is not { } stub || !IsPurged(stub))
            return;

        var events = await FindEventsAsync(stub, cancellationToken);
        if (!(await derivations.FindUsesAsync(node, cancellationToken)).Any())
            await derivations.RemoveAsync(stub, cancellationToken);
        else if (events is null || !await TrySkipAsync(stub, events.Made, cancellationToken))
            return;

        while (events is not null && await TrySkipAsync(events, ignored: null, cancellationToken))
            events = await FindEventsAsync(events, cancellationToken);
    }

    /// <summary>Removes the lineage of a deleted project, which a later project with its name must not see.</summary>
    public async Task RemoveProjectAsync(string project, CancellationToken cancellationToken)
    {
        foreach (
            var type in (string[])
                ["data", "model", "feature", "labeling", "function", "manual-labels"]
        )
        {
            var prefix = $"{type}/{project}.";
            var steps = await catalog.ReadAllAsync<Derivation>(
                new(CatalogKinds.Derivation, [], prefix),
                cancellationToken
            );
            foreach (
                var step in steps
                    .Where(step => step.Made.StartsWith(prefix, StringComparison.Ordinal))
                    .DistinctBy(step => step.Made)
            )
                await derivations.RemoveAsync(step, cancellationToken);
        }
    }

    /// <summary>Returns the input that is a purged dataset version and only appended rows without files, as a topic's events do.</summary>
    private async Task<Derivation?> FindEventsAsync(
        Derivation step,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var input in step.Inputs.Where(input =>
                input.StartsWith("data/", StringComparison.Ordinal)
            )
        )
        {
            if (
                await FindAsync(input, cancellationToken)
                    is { Sources: null, Inputs: [var parent] } source
                && IsPurged(source)
                && AreVersionsOfOne(parent, input)
            )
                return source;
        }
        return null;
    }

    /// <summary>Removes a stub from a chain of purged versions, whose next one then follows its parent. Returns false if an input would be lost.</summary>
    private async Task<bool> TrySkipAsync(
        Derivation stub,
        string? ignored,
        CancellationToken cancellationToken
    )
    {
        var parents = stub.Inputs.Where(input => AreVersionsOfOne(input, stub.Made)).ToList();
        if (
            (await derivations.FindUsesAsync(stub.Made, cancellationToken)).ToList()
                is not [var next]
            || !IsPurged(next)
            || !AreVersionsOfOne(next.Made, stub.Made)
            || stub.Inputs.Except([.. parents, .. next.Inputs, ignored]).Any()
        )
            return false;

        next = next with { Inputs = [.. next.Inputs.Except([stub.Made]).Union(parents)] };
        foreach (var key in next.Inputs.Append(next.Made))
            await WriteAsync(key, next, cancellationToken);
        await RemoveAsync(stub.Made, next.Made, cancellationToken);
        await derivations.RemoveAsync(stub, cancellationToken);
        return true;
    }

    private static bool AreVersionsOfOne(string one, string other) =>
        one.Split('@')[0] == other.Split('@')[0];

    /// <summary>Checks whether the forward link between two stubs can go. Without this, each retraining would leave its links behind.</summary>
    private async Task<bool> IsUselessAsync(
        Derivation from,
        Derivation to,
        CancellationToken cancellationToken
    )
    {
        if (!IsPurged(from) || !IsPurged(to))
            return false;

        foreach (var input in from.Inputs)
        {
            if (await FindAsync(input, from.Made, cancellationToken) is not null)
                return false;
        }

        return LineageNodeIds.ResourceOf(from.Made) == LineageNodeIds.ResourceOf(to.Made)
            || !(await derivations.FindUsesAsync(to.Made, cancellationToken)).Any();
    }

    private async Task<Derivation?> FindAsync(
        string from,
        string made,
        CancellationToken cancellationToken
    ) =>
        (
            await catalog.ReadAllAsync<Derivation>(
                new(CatalogKinds.Derivation, [], $"{from} {made}"),
                cancellationToken
            )
        ).FirstOrDefault(step => step.Made == made);

    private Task WriteAsync(string from, Derivation stub, CancellationToken cancellationToken) =>
        catalog.UpsertAsync(
            new(
                CatalogKinds.Derivation,
                $"{from} {stub.Made}",
                stub.Operation,
                stub.At,
                JsonSerializer.Serialize(stub, ContractsJson.Options)
            ),
            cancellationToken
        );

    private Task RemoveAsync(string from, string made, CancellationToken cancellationToken) =>
        catalog.RemoveAsync(CatalogKinds.Derivation, $"{from} {made}", cancellationToken);
}
