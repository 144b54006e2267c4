using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Models;

/// <summary>Tracks which version serves each class of an application, so that a changed class can be deployed silo by silo.</summary>
public static class ClassSuccession
{
    private const int MaxEarlier = 8;

    // The second one serves the class after a rollback of the first.
    private const int MaxPerClass = 2;

    /// <summary>Returns the classes after a version was registered.</summary>
    public static RowClasses? Register(ModelSnapshot before, ModelVersionSnapshot version)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(version);

        var isFirst = before.LatestVersion == 0;
        if (version.RowClass is null)
            return isFirst ? null : before.RowClasses;

        var classes = (before.RowClasses ?? new()) with { LastTrained = version.Id.Version };
        return isFirst
            ? classes with
            {
                Current = version.RowClass,
                Trained = version.Id.Version,
            }
            : classes;
    }

    /// <summary>Returns the classes after the champion changed.</summary>
    public static RowClasses Move(
        ModelSnapshot before,
        ModelVersionSnapshot from,
        ModelVersionSnapshot to
    )
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(from);
        ArgumentNullException.ThrowIfNull(to);

        var classes = before.RowClasses ?? new();
        var target = to.Id.Version;

        // An online run can register higher numbers while a retrained version is being compared, so numbers alone do not show a rollback.
        var undone = classes
            .Earlier.Where(each =>
                target != each.ReplacedBy && target <= Math.Max(each.Version, each.ReplacedBy)
            )
            .ToList();
        var isFirstPromotion =
            to is { RowClass: not null, Promotion: { Promoted: false, Previous: not null } }
            && before.StageOf(target) is not VersionStage.Retired;
        if (!isFirstPromotion && (undone.Count > 0 || target < from.Id.Version))
            return RollBack(classes, undone, to);

        var changesClass =
            to.RowClass is not null
            && classes.Current is not null
            && to.RowClass != classes.Current;
        var keepsEarlier =
            changesClass || SignatureChanges.Find(from.Signature, to.Signature) is not null;
        if (!keepsEarlier && to.RowClass is null)
            return classes;

        var replaced = new ClassVersion
        {
            RowClass = classes.Current,
            Version = from.Id.Version,
            Trained = classes.Trained,
            ReplacedBy = target,
        };
        return classes with
        {
            Current = to.RowClass ?? classes.Current,
            Trained = to.RowClass is null ? classes.Trained : target,
            Earlier = keepsEarlier ? Add(classes.Earlier, replaced) : classes.Earlier,
            Revision = classes.Revision + 1,
        };
    }

    /// <summary>Returns the classes after a version began to serve an earlier class; null if its class is no earlier one.</summary>
    public static RowClasses? ServeEarlier(RowClasses? classes, ModelVersionSnapshot version)
    {
        ArgumentNullException.ThrowIfNull(version);
        if (version.RowClass is not { } rowClass || classes?.FindEarlier(rowClass) is not { } own)
            return null;

        var number = version.Id.Version;
        return own.Version >= number
            ? classes
            : classes with
            {
                Earlier = classes
                    .Earlier.Select(each =>
                        each == own ? own with { Version = number, Trained = number } : each
                    )
                    .ToArray(),
                Revision = classes.Revision + 1,
            };
    }

    /// <summary>Checks whether a class needs a version, or whether a restart would train it again if it were deleted.</summary>
    public static bool Needs(RowClasses? classes, int version) =>
        classes is not null
        && (
            version == classes.Trained
            || version == classes.LastTrained
            || classes.Earlier.Any(each => version == each.Version || version == each.Trained)
        );

    private static RowClasses RollBack(
        RowClasses classes,
        List<ClassVersion> undone,
        ModelVersionSnapshot to
    )
    {
        var restored = undone.LastOrDefault();
        var origin =
            to is { RowClass: null, Lineage.Parent: { } parent } && parent.Name == to.Id.Name
                ? parent
                : to.Id;
        return classes with
        {
            Current = to.RowClass ?? (restored is null ? classes.Current : restored.RowClass),
            Trained = Math.Min(origin.Version, restored?.Trained ?? classes.Trained),
            Earlier = classes.Earlier.Except(undone).ToArray(),
            Revision = classes.Revision + 1,
        };
    }

    private static ClassVersion[] Add(IReadOnlyList<ClassVersion> earlier, ClassVersion replaced)
    {
        var surplus = earlier
            .Where(each => each.RowClass == replaced.RowClass)
            .Skip(MaxPerClass - 1);
        return [replaced, .. earlier.Except(surplus).Take(MaxEarlier - 1)];
    }
}
