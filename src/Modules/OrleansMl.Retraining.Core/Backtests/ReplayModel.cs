using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Retraining.Core.Decisions;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>What grains and the database hold of a live model: its versions, its champion, its datasets and the loop's state.</summary>
internal sealed class ReplayModel : IDisposable
{
    private const int KeptMoves = 100;

    private readonly ReplayShards _shards;
    private readonly DatasetManifest? _firstRows;
    private readonly Dictionary<int, ReplayVersion> _versions = [];
    private readonly List<int> _deleted = [];
    private List<AliasChange> _moves = [];
    private int _heldVersions;

    /// <param name="rule">The version that serves first; null if there is no rule.</param>
    /// <param name="given">The training on <paramref name="firstRows"/>; null if the rule starts without rows.</param>
    public ReplayModel(
        ReplayShards shards,
        ReplayVersion? rule,
        ReplayVersion? given,
        DatasetManifest? firstRows,
        RetrainingPolicy policy
    )
    {
        _shards = shards;
        _firstRows = firstRows;
        var first = (rule ?? given)!;
        Name = first.Snapshot.Id.Name;
        Policy = policy with { Key = null, Keep = [.. first.Task.Weights] };
        Outcomes = new(shards, RetrainingNames.Dataset(Name), OutcomeSource.Of(Name));
        Open = new(shards, RetrainingNames.OpenDataset(Name), OutcomeSource.Of(Name));
        foreach (var version in new[] { rule, given }.OfType<ReplayVersion>())
            Add(version);
        First = given ?? first;
        if (rule is not null)
            State = new()
            {
                Rule = new RuleState().Add(rule.Number) with { Given = given?.Number },
            };
        MoveChampion(first, first.Snapshot.CreatedAt);
    }

    public string Name { get; }

    public RetrainingPolicy Policy { get; }

    public RetrainingState State { get; set; } = new();

    public ReplayDataset Outcomes { get; }

    /// <summary>The young rows.</summary>
    public ReplayDataset Open { get; }

    /// <summary>The first trained version; the rule until there is one that was given or has served.</summary>
    public ReplayVersion First { get; private set; }

    public ReplayVersion Champion => _versions[_moves[0].To!.Value];

    public int NextVersion => _versions.Count + _deleted.Count + 1;

    /// <summary>The model as a step of a cycle would find it now.</summary>
    public Cycle Cycle =>
        new(
            new()
            {
                Name = Name,
                LatestVersion = NextVersion - 1,
                Aliases = new Dictionary<string, int>
                {
                    [PromotionPolicy.ChampionAlias] = Champion.Number,
                },
                History = _moves,
                DeletedVersions = _deleted,
            },
            new() { Retraining = Policy },
            Policy,
            Champion.Task,
            State
        );

    public ReplayVersion? Find(int? number) => _versions.GetValueOrDefault(number ?? 0);

    /// <summary>Returns the rows that one of the versions was trained on.</summary>
    public DatasetManifest FindRows(DatasetVersionId id) =>
        id == _firstRows?.Id ? _firstRows : Outcomes.Find(id.Version)!;

    /// <summary>Records an incident. Nobody accepts held rows, so they are not kept.</summary>
    public void Hold(IReadOnlyList<HoldReason> reasons, DateTimeOffset now) =>
        State = HeldIncidents.Record(State, Champion.Task, reasons, ++_heldVersions, now);

    /// <summary>Registers the version that has the number <see cref="NextVersion"/>.</summary>
    public ReplayVersion Add(ReplayVersion version)
    {
        _versions.Add(version.Number, version);
        return version;
    }

    public void MoveChampion(ReplayVersion version, DateTimeOffset now)
    {
        var move = new AliasChange
        {
            Alias = PromotionPolicy.ChampionAlias,
            From = _moves.FirstOrDefault()?.To,
            To = version.Number,
            At = now,
            By = $"flow/{RetrainingNames.Flow(Name)}",
        };
        if (First.Task.IsRule)
            First = version;
        _moves = [move, .. _moves.Take(KeptMoves - 1)];
    }

    /// <summary>Deletes the versions that no later cycle can use, and the rows that only those needed.</summary>
    public void Prune()
    {
        HashSet<int?> needed =
        [
            First.Number,
            Champion.Number,
            _moves[0].From,
            State.Progress.Basis,
            State.Rule.Challenger?.Version,
            State.Race.Replacement?.Version,
        ];
        foreach (
            var old in State
                .Versions.SkipLast(PruneDocument.DefaultKeep)
                .Where(each => !needed.Contains(each.Version))
        )
        {
            _versions.Remove(old.Version, out var version);
            version!.Dispose();
            _deleted.Add(old.Version);
        }

        State = State with
        {
            Versions = [.. State.Versions.Where(each => _versions.ContainsKey(each.Version))],
        };
        HashSet<DatasetVersionId?> learned =
        [
            .. _versions.Values.Select(version => version.Snapshot.Lineage.Dataset),
        ];
        Outcomes.Prune(id => id.Version == Outcomes.Latest.Parent || learned.Contains(id));
        Open.Prune(_ => false);
        _shards.KeepOnly([
            .. _firstRows is null ? [] : new[] { _firstRows },
            .. Outcomes.Versions,
            .. Open.Versions,
        ]);
    }

    public void Dispose()
    {
        foreach (var version in _versions.Values)
            version.Dispose();
    }
}
