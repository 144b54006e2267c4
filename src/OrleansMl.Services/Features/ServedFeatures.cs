using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Features;

/// <summary>All views in one snapshot. Each read uses a single instance throughout. Immutable.</summary>
internal sealed class ServedFeatures
{
    // Cache limits. Callers request the same features repeatedly.
    private const int MaxReadings = 1_000;
    private const int MaxCharacters = 16_384;

    private readonly IProjects _projects;
    private readonly bool _hasConsistentViews;
    private readonly Dictionary<string, ServedView> _views = [];
    private readonly ConcurrentDictionary<string, FeatureReading> _readings = [];

    public ServedFeatures(long number, IReadOnlyList<ServedView> views, IProjects projects)
    {
        Number = number;
        Views = views;
        _projects = projects;
        _hasConsistentViews = views.Any(view => view.ConsistentRoot is not null);
        foreach (var view in views.OrderBy(view => view.Published.Version))
        {
            _views[view.Published.Id] = view;
            // An unversioned name resolves to the latest version.
            _views[view.Published.Name] = view;
        }
    }

    public long Number { get; }

    public IReadOnlyList<ServedView> Views { get; }

    /// <summary>Finds a view by name, or by name and version.</summary>
    /// <exception cref="NotFoundException">The view does not exist.</exception>
    public ServedView Find(string view) =>
        _views.GetValueOrDefault(view)
        ?? throw new NotFoundException($"Feature view '{view}' was not found{Suggestion(view)}");

    /// <summary>Prepares a lookup for the feature references.</summary>
    /// <exception cref="InvalidInputException">A feature does not exist, or the list is empty.</exception>
    public FeatureReading Read(IReadOnlyList<string> references)
    {
        var all = string.Join('\n', references);
        if (_readings.TryGetValue(all, out var known))
            return known;
        var reading = new FeatureReading(this, references);
        if (all.Length <= MaxCharacters && _readings.Count < MaxReadings)
            _readings.TryAdd(all, reading);
        return reading;
    }

    /// <summary>Checks whether all referenced views are readable.</summary>
    public bool Knows(IReadOnlyList<string> references)
    {
        var views = _views.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (var reference in references)
        {
            var colon = reference.IndexOf(':', StringComparison.Ordinal);
            if (
                !views.TryGetValue(colon < 0 ? reference : reference.AsSpan(0, colon), out var view)
                || !view.IsReady
            )
                return false;
        }
        return true;
    }

    /// <summary>Reads the acknowledged events of those referenced views that are consistent.</summary>
    /// <returns>False if a newer snapshot has replaced one of them.</returns>
    public async ValueTask<bool> ReadAcknowledgedAsync(
        IReadOnlyList<string> references,
        CancellationToken cancellationToken
    )
    {
        if (!_hasConsistentViews)
            return true;

        var roots = references
            .Select(reference => _views.GetValueOrDefault(reference.Split(':')[0])?.ConsistentRoot)
            .OfType<ServedView>();
        foreach (var root in roots.Distinct())
        {
            if (!await root.Tail!.CatchUpAsync(cancellationToken))
                return false;
        }

        return true;
    }

    /// <summary>Throws if a requested view depends on a resource that is no longer shared with its project.</summary>
    public void RequireSources(IProjects projects, IReadOnlyList<string> references)
    {
        if (!projects.Any)
            return;

        foreach (var reference in references)
        {
            for (
                var view = _views.GetValueOrDefault(reference.Split(':')[0]);
                view is not null;
                view = view.Of
            )
                projects.Require(view.Published.Name, view.Uses);
        }
    }

    /// <summary>Resolves references such as <c>carriers</c> and <c>carriers:late_share</c>, grouping consecutive ones of the same view.</summary>
    /// <exception cref="InvalidInputException">A feature does not exist, or the list is empty.</exception>
    public IReadOnlyList<(ServedView View, int[] Asked)> Select(IReadOnlyList<string> references)
    {
        List<(ServedView, int[])> parts = [];
        List<int> places = [];
        HashSet<(ServedView, int)> seen = [];
        ServedView? current = null;
        foreach (var reference in references)
        {
            var colon = reference.IndexOf(':', StringComparison.Ordinal);
            var view = Find(colon < 0 ? reference : reference[..colon]);
            if (current is not null && view != current)
                Close();
            current = view;
            // Duplicates are returned once.
            int[] requested = colon < 0 ? view.All : [view.View.PlaceOf(reference[(colon + 1)..])];
            places.AddRange(requested.Where(place => seen.Add((view, place))));
        }
        if (current is null)
            throw new InvalidInputException(
                "features: expected one or more feature views (such as 'carriers') or features (such as 'carriers:late_share')."
            );
        Close();
        return parts;

        void Close()
        {
            parts.Add((current!, places.SequenceEqual(current!.All) ? current.All : [.. places]));
            places.Clear();
        }
    }

    // Suggests only views of the same project, and none for a shared name, whose reader may belong to another project.
    private string Suggestion(string view)
    {
        var owner = _projects.OwnerOf(view);
        var isShared = _projects.Names.Any(project =>
            project != owner && _projects.MayRead(project, ResourceKind.FeatureView, view)
        );
        List<string> names =
        [
            .. Views
                .Select(other => other.Published.Name)
                .Where(name => _projects.OwnerOf(name) == owner)
                .Distinct(),
        ];
        return isShared || names.Count == 0 ? "." : NearestName.Hint(view, names);
    }
}
