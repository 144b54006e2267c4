using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Jobs;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Tests.Stores;
using OrleansMl.Federated.Tests.Updates;
using OrleansMl.Federated.Updates;
using OrleansMl.TestSupport.Artifacts;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>Hosts a <see cref="RoundStateMachine"/> without Orleans, and records its writes and side effects in order.</summary>
internal sealed class ScriptedJobHost
    : IJobHost,
        IJobCalls,
        IRoundWork,
        IFederatedDirectoryGrain,
        IRoundLeafGrain,
        IClusterMembershipService
{
    private readonly List<string> _effects = [];
    private readonly RoundServices _services;

    public ScriptedJobHost(FederatedSpec spec)
    {
        var faults = new FaultPlan();
        var devices = new MemoryDeviceRegistry(faults, Time);
        Devices = devices;
        var ledger = new MemoryUpdateLedger(faults) { Devices = devices };
        var references = new MemoryArtifactReferences(faults);
        var cleanup = new RoundCleanup(
            new MemoryRoundHistory(faults),
            ledger,
            new MemorySecureMessages(faults),
            devices,
            references
        );
        _services = new(
            this,
            ledger,
            references,
            new(devices, ProjectTable.Empty),
            cleanup,
            Catalog = new(faults),
            this,
            Options.Create(new FederatedOptions()),
            Time,
            Links
        );
        State = new() { Spec = spec };
        Machine = new(this, this, _services, NullLogger.Instance);
    }

    public FakeTimeProvider Time { get; } = new();

    public MemoryDeviceRegistry Devices { get; }

    public RoundOffer? Offer { get; private set; }

    public MemoryCatalog Catalog { get; }

    public ClusterLinks Links { get; } = new();

    public RoundStateMachine Machine { get; private set; }

    public FederatedJobState State { get; private set; }

    /// <summary>While set, writes fail and change nothing.</summary>
    public bool IsStorageDown { get; set; }

    public string Job => State.Spec!.Name;

    public bool IsPublishDue => false;

    public IFederatedDirectoryGrain Directory => this;

    public ClusterMembershipSnapshot CurrentSnapshot { get; } =
        new(ImmutableDictionary<SiloAddress, ClusterMember>.Empty, default);

    public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates =>
        throw new NotSupportedException();

    /// <summary>Returns the effects since the previous call.</summary>
    public string[] TakeEffects()
    {
        string[] effects = [.. _effects];
        _effects.Clear();
        return effects;
    }

    /// <summary>Discards everything but the stored state, as a silo failure does.</summary>
    public void Restart()
    {
        Machine = new(this, this, _services, NullLogger.Instance);
        Machine.Recover();
        _effects.Clear();
    }

    public Task CommitAsync(FederatedJobState next)
    {
        JobStateMachine.CheckTransition(Job, State, next);
        if (IsStorageDown)
            throw new IOException("The storage is down.");

        State = next;
        return Record($"write {next.Phase} {next.Round?.Round} {next.RoundPhase}");
    }

    public Task CommitEligibleAsync(IReadOnlyList<int> sets, long population) =>
        CommitAsync(State with { LabelSets = sets, Population = population });

    public Task PublishAsync() => throw new NotSupportedException();

    public Task ReleaseAsync(FederatedSpec spec) => Record("release");

    public void StopTimer() => _effects.Add("stop");

    public IRoundLeafGrain Leaf(int round, int leaf) => this;

    public Task SealAsync(CancellationToken cancellationToken) => Record("seal");

    public Task<IReadOnlyList<ModelVersionId>> RegisterAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        _effects.Add("register");
        return Task.FromResult<IReadOnlyList<ModelVersionId>>([new("fashion", 2)]);
    }

    public Task<PromotionDecision?> FindPromotionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<PromotionDecision?>(
            new()
            {
                Alias = "champion",
                Promoted = false,
                Reason = $"{version} is worse",
            }
        );

    public void Prepare(PreparationSpec request) => _effects.Add("prepare");

    public void Combine(CombineRound request) => _effects.Add("combine");

    public void Abandon(string job) => _effects.Add("abandon");

    public Task<int> PublishAsync(
        string job,
        RoundOffer? offer,
        CancellationToken cancellationToken
    )
    {
        Offer = offer;
        _effects.Add(offer is null ? "withdraw" : $"offer {offer.Round.Round}");
        return Task.FromResult(0);
    }

    public Task<ModelVersionId?> AdvanceStartAsync(
        string config,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public Task<(string Task, DatasetVersionId? Version)> AdvanceImportAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public Task<DeviceComparison?> FindComparisonAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public Task CancelStartAsync(string config, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<OfferBook> WaitAsync(SelectorReport report, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<UpdateResponse> AcceptAsync(
        UpdateEntry update,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public Task<UpdateResponse> StepAsync(
        int step,
        long device,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public Task<byte[]?> WaitStepAsync(
        int step,
        long device,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public Task ContinueAsync() => Task.CompletedTask;

    public ValueTask Refresh(
        MembershipVersion minimumVersion = default,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException();

    public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();

    private Task Record(string effect)
    {
        _effects.Add(effect);
        return Task.CompletedTask;
    }
}
