using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Lineage;

/// <summary>
/// Stores lineage. Each derivation is indexed in the catalog under every node involved and under its hash, so one lookup finds a node's origin,
/// its uses, or an identical earlier operation.
/// </summary>
public sealed class Derivations(ICatalog catalog)
{
    /// <summary>Maximum number of derivations per response.</summary>
    public const int MaxSteps = 500;

    private const int ConcurrentRows = 16;

    // With more files, a file's row lists no other file. The rows would otherwise grow with the square of their number.
    private const int MaxRepeatedFiles = 100;

    /// <summary>Hashes an operation's parts, in order.</summary>
    public static string HashOf(params IEnumerable<string> parts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var part in parts)
        {
            var bytes = Encoding.UTF8.GetBytes(part);
            hash.AppendData(BitConverter.GetBytes(bytes.Length));
            hash.AppendData(bytes);
        }
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>Records a derivation. Idempotent.</summary>
    public async Task RecordAsync(Derivation derivation, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(derivation);
        var json = JsonSerializer.Serialize(derivation, ContractsJson.Options);
        var byFile = SplitByFile(derivation);
        var rows = NodesOf(derivation)
            .Select(node => new CatalogEntry(
                CatalogKinds.Derivation,
                $"{node} {derivation.Made}",
                derivation.Operation,
                derivation.At,
                byFile.TryGetValue(node, out var part)
                    ? JsonSerializer.Serialize(part, ContractsJson.Options)
                    : json
            ));

        // Concurrent rows share a commit.
        foreach (var batch in rows.Chunk(ConcurrentRows))
            await Task.WhenAll(batch.Select(row => catalog.UpsertAsync(row, cancellationToken)));
    }

    /// <summary>Removes a deleted node's derivation.</summary>
    public async Task RemoveAsync(Derivation derivation, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(derivation);
        foreach (var node in NodesOf(derivation))
            await catalog.RemoveAsync(
                CatalogKinds.Derivation,
                $"{node} {derivation.Made}",
                cancellationToken
            );
    }

    /// <summary>Finds the latest derivation with this hash, or null.</summary>
    public async Task<Derivation?> FindAsync(string hash, CancellationToken cancellationToken) =>
        (await ListAsync(hash, 1, cancellationToken)).FirstOrDefault(step =>
            step.DeletedAt is null
        );

    /// <summary>Lists the derivations that directly use a node, newest first.</summary>
    public async Task<IEnumerable<Derivation>> FindUsesAsync(
        string nodeId,
        CancellationToken cancellationToken
    ) => (await ListAsync(nodeId, MaxSteps, cancellationToken)).Where(step => step.Made != nodeId);

    /// <summary>Lists how an operation made the things whose names start with a prefix, such as all versions of a dataset.</summary>
    public IAsyncEnumerable<Derivation> ListDerivationsAsync(
        string prefix,
        string operation,
        CancellationToken cancellationToken
    ) =>
        ListAllAsync(prefix, [operation], cancellationToken)
            .Where(step => step.Made.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Lists the steps that produced or used any version of a resource, such as <c>data/orders</c>.</summary>
    public IAsyncEnumerable<Derivation> ListStepsOfAnyVersionAsync(
        string resource,
        CancellationToken cancellationToken
    ) => ListAllAsync($"{resource}@", [], cancellationToken);

    /// <summary>Lists the steps that derived another resource from any version of a resource.</summary>
    public IAsyncEnumerable<Derivation> ListUsesOfAnyVersionAsync(
        string resource,
        CancellationToken cancellationToken
    ) =>
        ListStepsOfAnyVersionAsync(resource, cancellationToken)
            .Where(step => !step.Made.StartsWith($"{resource}@", StringComparison.Ordinal));

    private async IAsyncEnumerable<Derivation> ListAllAsync(
        string prefix,
        IReadOnlyCollection<string> operations,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        HashSet<string> seen = [];
        for (var offset = 0; ; offset += MaxSteps)
        {
            var page = await catalog.ListAsync(
                new CatalogQuery(CatalogKinds.Derivation, operations, prefix, offset, MaxSteps),
                cancellationToken
            );
            foreach (
                var step in page.Select(row =>
                    JsonSerializer.Deserialize<Derivation>(row.Summary, ContractsJson.Options)!
                )
            )
            {
                if (seen.Add(step.Made))
                    yield return step;
            }
            if (page.Count < MaxSteps)
                yield break;
        }
    }

    /// <summary>Traverses a node's lineage upstream or downstream.</summary>
    public Task<LineageSnapshot> FollowAsync(
        string nodeId,
        bool forwards,
        CancellationToken cancellationToken
    ) => FollowAsync(nodeId, forwards, (_, _) => true, cancellationToken);

    /// <summary>Follows a resource's lineage, but only through the steps whose product the caller may read.</summary>
    public async Task<LineageSnapshot> FollowAsync(
        string nodeId,
        bool forwards,
        Func<ResourceKind, string, bool> mayRead,
        CancellationToken cancellationToken
    )
    {
        List<Derivation> steps = [];
        HashSet<string> reported = [];
        HashSet<string> seen = [nodeId];
        Queue<string> next = new([nodeId]);
        while (next.TryDequeue(out var current) && steps.Count <= MaxSteps)
        {
            foreach (var step in await ListAsync(current, MaxSteps, cancellationToken))
            {
                if (step.Made == current == forwards || !reported.Add(step.Made))
                    continue;
                if (
                    LineageNodeIds.ResourceOf(step.Made) is var (kind, name)
                    && !mayRead(kind, name)
                )
                    continue;

                steps.Add(step);
                foreach (var found in forwards ? [step.Made] : step.Inputs)
                {
                    if (seen.Add(found))
                        next.Enqueue(found);
                }
            }
        }
        return new LineageSnapshot
        {
            Thing = nodeId,
            Steps = [.. steps.Take(MaxSteps)],
            More = steps.Count > MaxSteps,
        };
    }

    private async Task<IEnumerable<Derivation>> ListAsync(
        string nodeId,
        int limit,
        CancellationToken cancellationToken
    ) =>
        (
            await catalog.ListAsync(
                new CatalogQuery(CatalogKinds.Derivation, [], $"{nodeId} ", Limit: limit),
                cancellationToken
            )
        ).Select(row =>
            JsonSerializer.Deserialize<Derivation>(row.Summary, ContractsJson.Options)!
        );

    private static IEnumerable<string> NodesOf(Derivation derivation) =>
        derivation.Inputs.Append(derivation.Made).Append(derivation.Hash).Distinct();

    private static Dictionary<string, Derivation> SplitByFile(Derivation derivation)
    {
        var inputs = derivation.Inputs.ToLookup(input =>
            input.StartsWith("file/", StringComparison.Ordinal)
        );
        if (inputs[true].Count() <= MaxRepeatedFiles)
            return [];

        var sources = derivation.Sources?.ToLookup(file => $"file/{file.Content.Hex}");
        return inputs[true]
            .Distinct()
            .ToDictionary(
                file => file,
                file =>
                    derivation with
                    {
                        Inputs = [file, .. inputs[false]],
                        Sources = sources?[file].ToList(),
                    }
            );
    }
}
