using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Data.Datasets.Lakes.Delta;
using static System.FormattableString;

namespace OrleansMl.Data.Buckets;

/// <summary>The version of a Delta Lake table that a sync read.</summary>
internal sealed record DeltaPosition(string Id, long Version, IReadOnlyList<DeltaField> Fields)
{
    public static DeltaPosition Of(DeltaTable table) =>
        new(table.Schema.Id, table.Version, table.Schema.Fields);

    /// <summary>Data files never change, so their rows depend only on the table and their deletion vector.</summary>
    public BucketObject Identify(DeltaFile file) =>
        new(file.Path, Bytes: 0, $"{Id}/{file.DeletionsId}");

    /// <summary>Rejects a change of columns that touches no file, and would leave the dataset's rows outdated.</summary>
    public void RequireColumnsIn(DeltaPosition now, string table)
    {
        foreach (var field in Fields)
        {
            if (DeltaTypes.Of(field.Type) is not { } before)
                continue;

            var current = now.Fields.FirstOrDefault(other => other.Name == field.Name);
            var after = current is null ? null : DeltaTypes.Of(current.Type)?.Kind;
            var change =
                current is null || (Id == now.Id && current.PhysicalName != field.PhysicalName)
                    ? "was renamed or dropped"
                : after == before.Kind
                || (before.Kind, after) is (ColumnKind.Integer, ColumnKind.Number)
                    ? null
                : $"changed its type from {field.Type} to {current.Type}";
            if (change is not null)
                throw new InvalidInputException(
                    Invariant(
                        $"Column '{field.Name}' of the Delta Lake table '{table}' {change} after version {Version}. To change the dataset's columns, run a full sync (--full)."
                    )
                );
        }
    }

    /// <summary>Applies the commits that declare their rows unchanged, so that their files need not be read.</summary>
    public void FollowCompactions(IEnumerable<DeltaActions> commits, ObjectLedger ledger)
    {
        foreach (var commit in commits)
        {
            List<DeltaFile> all = [.. commit.Added, .. commit.Removed];
            if (all.Exists(file => file.ChangesData))
                continue;

            // Rows cannot leave their partition, so a later change to one does not affect the others.
            var knowsPartitions = all.TrueForAll(file => file.PartitionValues is not null);
            var added = commit.Added.ToLookup(PartitionOf);
            var removed = commit.Removed.ToLookup(PartitionOf);
            if (!added.All(partition => removed.Contains(partition.Key)))
                continue;
            foreach (var partition in added)
                ledger.Replace(
                    [.. removed[partition.Key].Select(Identify)],
                    [.. partition.Select(Identify)]
                );

            string PartitionOf(DeltaFile file) =>
                knowsPartitions
                    ? SourceGroups.NameOf(
                        file.PartitionValues!.Select(value => $"{value.Key}={value.Value}")
                            .Order(StringComparer.Ordinal)
                    )
                    : "";
        }
    }
}
