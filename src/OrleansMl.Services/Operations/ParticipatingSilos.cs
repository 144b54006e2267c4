using System.Collections.Immutable;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Operations;

/// <summary>Orleans' membership, in which a suspended silo appears as stopping. Thread-safe.</summary>
public sealed class ParticipatingSilos(
    IClusterMembershipService members,
    ClusterLinks? links = null
) : IClusterMembershipService
{
    /// <summary>The service key under which this view is registered.</summary>
    public const string Key = "oml.participating";

    private volatile View? _view;

    /// <summary>The same instance until a member's status changes, so that readers can cache what they derive from it.</summary>
    public ClusterMembershipSnapshot CurrentSnapshot
    {
        get
        {
            var source = members.CurrentSnapshot;
            if (links?.Status.Suspended is not { Count: > 0 } suspended)
                return source;
            if (
                _view is { } view
                && ReferenceEquals(view.Source, source)
                && view.Suspended.SequenceEqual(suspended)
            )
                return view.Snapshot;

            var visible = source.Members.ToImmutableDictionary(
                pair => pair.Key,
                pair =>
                    pair.Value.Status is SiloStatus.Active && suspended.Contains(pair.Key)
                        ? new ClusterMember(pair.Key, SiloStatus.Stopping, pair.Value.Name)
                        : pair.Value
            );
            var created = new View(source, suspended, new(visible, source.Version));
            _view = created;
            return created.Snapshot;
        }
    }

    public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates =>
        members.MembershipUpdates;

    public ValueTask Refresh(
        MembershipVersion minimumVersion = default,
        CancellationToken cancellationToken = default
    ) => members.Refresh(minimumVersion, cancellationToken);

    public Task<bool> TryKill(SiloAddress siloAddress) => members.TryKill(siloAddress);

    private sealed record View(
        ClusterMembershipSnapshot Source,
        IReadOnlyList<SiloAddress> Suspended,
        ClusterMembershipSnapshot Snapshot
    );
}
