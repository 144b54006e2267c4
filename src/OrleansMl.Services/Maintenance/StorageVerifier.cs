using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Services.Maintenance;

/// <summary>Checks every copy of the referenced files, in the shared store and on each silo, and repairs them from an intact one.</summary>
internal sealed class StorageVerifier(
    IArtifactCopies copies,
    IArtifactReferences references,
    SiloStorages silos
)
{
    private const int PageFiles = 100;

    public async Task<StorageVerification> VerifyAsync(
        ArtifactId? after,
        bool repair,
        CancellationToken cancellationToken
    )
    {
        var page = await copies.ListAsync(after, PageFiles, cancellationToken);
        ArtifactId[] ids = [.. page.Select(file => file.Id)];
        var local = await silos.CallAllAsync(silo => silo.CheckAsync(ids, cancellationToken));

        List<DamagedFile> damaged = [];
        foreach (var (index, (id, isSplit)) in page.Index())
        {
            var file = new FileCopies(
                id,
                await copies.CheckSharedAsync(id, cancellationToken),
                local.ToLookup(silo => silo.Copies[index], silo => silo.Silo)
            );
            if (file.Describe(mayBeMissing: isSplit) is not { } problem)
                continue;

            // A file may have been deleted since it was listed.
            var owners = await references.ReadAsync([id], cancellationToken);
            if (owners.Count == 0)
                continue;

            damaged.Add(
                new()
                {
                    Sha256 = id.Hex,
                    Problem = problem,
                    Owners = [.. owners.Select(Describe).Distinct().Order(StringComparer.Ordinal)],
                    HasIntactCopy = file.HasIntactCopy,
                    IsRepaired =
                        repair && file.HasIntactCopy && await RepairAsync(file, cancellationToken),
                }
            );
        }

        return new()
        {
            Files = page.Count(file => !file.IsSplit),
            Damaged = damaged,
            Next = page.Count < PageFiles ? null : ids[^1].Hex,
        };
    }

    private static string Describe(ArtifactReference reference) =>
        reference.LastVersion is { } last && reference.GetOwners().Skip(1).Any()
            ? $"{reference.Owner} to @{last}"
            : reference.Owner;

    // The shared store comes first, because the silos fetch from it.
    private async Task<bool> RepairAsync(FileCopies file, CancellationToken cancellationToken)
    {
        var sources = file.Silos[CopyState.Intact]
            .Take(file.Shared is null or CopyState.Intact ? 0 : 1);
        foreach (var name in sources.Concat(file.Silos[CopyState.Damaged]))
        {
            if (!await silos.CallAsync(name, silo => silo.RepairAsync(file.Id, cancellationToken)))
                return false;
        }
        return true;
    }

    private sealed record FileCopies(
        ArtifactId Id,
        CopyState? Shared,
        ILookup<CopyState, string> Silos
    )
    {
        public bool HasIntactCopy => Shared is CopyState.Intact || Silos.Contains(CopyState.Intact);

        public string? Describe(bool mayBeMissing)
        {
            List<string> problems = [];
            if (Shared is CopyState.Damaged)
                problems.Add("damaged in the store");
            else if (Shared is CopyState.Missing && !mayBeMissing)
                problems.Add("missing from the store");
            else if (
                Shared is null
                && !mayBeMissing
                && Silos.All(silos => silos.Key is CopyState.Missing)
            )
                problems.Add("on no running silo");

            problems.AddRange(
                Silos[CopyState.Damaged]
                    .Order(StringComparer.Ordinal)
                    .Select(silo => $"damaged on silo {silo}")
            );
            return problems.Count > 0 ? string.Join(", ", problems) : null;
        }
    }
}
