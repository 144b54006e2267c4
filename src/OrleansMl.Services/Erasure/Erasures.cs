using System.Security.Cryptography;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Security;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Work;
using static System.FormattableString;

namespace OrleansMl.Services.Erasure;

/// <summary>Turns requests into hashes and submits their tasks. The values go no further than this class.</summary>
public sealed class Erasures(
    IErasureStore store,
    IDatabaseSearch database,
    IGrainFactory grains,
    IProjects projects,
    ICellParser parser,
    TimeProvider time
)
{
    /// <summary>Records an erasure, which suppresses its values from then on, and submits its task. Idempotent for one ID.</summary>
    public async Task<ErasureReceipt> SubmitAsync(
        ErasureRequest request,
        string by,
        CancellationToken cancellationToken
    )
    {
        ErasureChecks.Check(request);

        var project = request.Record?.Project ?? request.Project;
        var id = ChooseId(request.Id, project);
        var task = grains.GetGrain<IWorkGrain>(id);
        var existing = await store.FindAsync(id, cancellationToken);
        if (
            existing is null
            && await task.GetAsync(cancellationToken) is not null
            && await store.FindAsync(id, cancellationToken) is null
        )
            throw new ConflictException($"Task '{id}' already exists; choose another ID.");

        var record = request.Record
            ?? await HashAsync(request, id, existing?.Record.Key, cancellationToken);
        var unrelated = request.Unrelated ?? [];
        var erasesEverywhere = request is { Record: not null, Match: ErasureMatch.Everywhere };
        if (
            new ErasedValues([record]).Everywhere.OccursIn(
                string.Join(' ', [.. record.Columns, .. unrelated, id])
            )
        )
            throw new InvalidInputException(
                "The erasure's ID, columns and unrelated names are stored, so they must not contain a value to erase."
            );

        var receipt = new ErasureReceipt
        {
            Id = id,
            RecordId = record.Id,
            Project = project,
            Columns = record.Columns,
            IsDryRun = request.DryRun,
            RequestedBy = by,
            RequestedAt = time.GetUtcNow(),
        };
        await store.AddAsync(
            record,
            new(receipt, request.Retrain, request.DeleteModels)
            {
                RetiredSilos = request.RetiredSilos ?? [],
                Unrelated = unrelated,
                ErasesEverywhere = erasesEverywhere,
            },
            cancellationToken
        );

        var (stored, state) = (await store.FindAsync(id, CancellationToken.None))!.Value;
        if (
            JsonSerializer.Serialize(stored) != JsonSerializer.Serialize(record)
            || (state.Receipt.IsDryRun, state.Retrain, state.DeleteModels, state.ErasesEverywhere)
                != (request.DryRun, request.Retrain, request.DeleteModels, erasesEverywhere)
            || !state.Unrelated.SequenceEqual(unrelated)
        )
            throw new ConflictException(
                $"Erasure '{id}' already exists with different values or options; choose another ID."
            );

        var spec = new WorkSpec
        {
            Kind = ErasureWork.Kind,
            Document = JsonSerializer.Serialize(
                new ErasureWork.Reference(id),
                ContractsJson.Options
            ),
            SubmittedBy = by,
        };
        await GrainRetry.CallAsync(
            () => task.SubmitAsync(spec, CancellationToken.None),
            time,
            CancellationToken.None
        );
        return state.Receipt;
    }

    /// <summary>Returns an erasure's one receipt. A dry run has its own, and so has a further task until it has finished.</summary>
    public async Task<ErasureReceipt> GetReceiptAsync(
        string id,
        ErasureRecord record,
        ErasureReceipt own,
        CancellationToken cancellationToken
    )
    {
        if (own.IsDryRun || (own.FinishedAt is null && id != record.Id))
            return own;

        List<ErasureReceipt> receipts =
        [
            .. (await store.ListStatesAsync(record, cancellationToken)).Select(task =>
                task.Receipt
            ),
        ];
        return receipts.Exists(receipt => receipt.FinishedAt is not null)
            ? CombinedReceipt.Of(receipts)
            : own;
    }

    private string ChooseId(string? chosen, string? project)
    {
        if (project is not null && !projects.Exists(project))
            throw new NotFoundException($"Project '{project}' was not found.");

        var owner = project ?? ProjectSnapshot.DefaultName;
        var id = projects.Qualify(
            owner,
            chosen
                ?? Invariant(
                    $"erasure-{time.GetUtcNow():yyyyMMdd-HHmmss}-{Guid.NewGuid().ToString("N")[..8]}"
                )
        );
        if (!ResourceName.IsValid(id) || projects.OwnerOf(id) != owner)
            throw new InvalidInputException(
                $"id: expected 1 to {ResourceName.MaxLength} lower-case letters, digits, '.', '_' and '-', without another project's prefix."
            );

        projects.RequireNoProjectName(id);
        return id;
    }

    private async Task<ErasureRecord> HashAsync(
        ErasureRequest request,
        string id,
        string? key,
        CancellationToken cancellationToken
    )
    {
        // A project's erasures share a key, so that a cell is hashed once however many there are.
        key ??= (await store.ListAsync(cancellationToken))
            .Select(erasure => erasure.Record)
            .FirstOrDefault(record => record.Project == request.Project)
            ?.Key
            ?? RandomNumberGenerator.GetHexString(2 * ValueHasher.KeyBytes, lowercase: true);
        var hasher = new ValueHasher(Convert.FromHexString(key));
        var subjects = ErasureSubject.Of(request, parser);
        var hashes = subjects.SelectMany(subject => subject.Hash(hasher)).ToList();

        foreach (var (project, isUsed) in await ListKeysAsync(request.Project, cancellationToken))
        {
            using var pseudonyms = new Pseudonymizer(
                await grains.GetGrain<IPseudonymKeyGrain>(project).GetAsync(cancellationToken)
            );
            hashes.AddRange(
                subjects.SelectMany(subject => subject.HashPseudonyms(hasher, pseudonyms, isUsed))
            );
        }

        hashes = [.. hashes.Distinct()];
        if (hashes.Count > ErasureChecks.MaxHashes)
            throw new InvalidInputException(
                $"values: expected at most {ErasureChecks.MaxHashes:N0} spellings and pseudonyms in all projects, got {hashes.Count:N0}. Erase fewer values at a time, or name a project."
            );

        return new()
        {
            Id = id,
            Project = request.Project,
            Columns = request.Columns,
            Key = key,
            Hashes = hashes,
        };
    }

    /// <summary>Lists the projects whose pseudonyms are erased, and whether a dataset in the erasure's scope uses their key.</summary>
    private async Task<IEnumerable<(string Project, bool IsUsed)>> ListKeysAsync(
        string? scope,
        CancellationToken cancellationToken
    )
    {
        HashSet<string> used = [];
        await database.ReadStatesAsync(
            state =>
            {
                if (
                    state.Type is "dataset-version"
                    && (scope is null || projects.OwnerOf(state.Key) == scope)
                )
                    used.UnionWith(
                        new[] { projects.OwnerOf(state.Key), ProjectSnapshot.DefaultName }.Where(
                            project =>
                                state.Json.Contains(
                                    $"\"keyProject\":\"{project}\"",
                                    StringComparison.Ordinal
                                )
                        )
                    );
            },
            cancellationToken
        );

        // A dataset that is older than its project keeps the default project's pseudonyms. Without one, their hashes would let the
        // project's administrator test guesses against datasets that are merely shared.
        IEnumerable<string> names = scope is null ? projects.Names : used.Prepend(scope).Distinct();
        return names.Select(project => (project, used.Contains(project)));
    }
}
