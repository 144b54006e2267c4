using OrleansMl.Console.Charts;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;

namespace OrleansMl.Console.Projects;

/// <summary>A project's use of one resource.</summary>
/// <param name="Resource">The resource's name.</param>
/// <param name="Used">The amount in use.</param>
/// <param name="Limit">The quota; null if it is unlimited.</param>
/// <param name="Format">Formats an amount.</param>
internal sealed record QuotaUse(string Resource, long Used, long? Limit, Func<long, string> Format)
{
    /// <summary>The hours for which slots were held; null for other resources.</summary>
    public double? SlotHours { get; private init; }

    /// <summary>Whether the quota is nearly or fully used.</summary>
    public bool IsNearlyFull => Used > 0 && Used >= Limit * UsageBar.NearlyFull;

    /// <summary>The usage and the quota, such as <c>3 of 4</c>.</summary>
    public string Amounts =>
        Limit is { } limit ? $"{Format(Used)} of {Format(limit)}" : Format(Used);

    /// <summary>Lists the resources that a project uses or has a quota for.</summary>
    public static IEnumerable<QuotaUse> Of(ProjectQuotas quotas, ProjectUsage usage)
    {
        var compute = usage.Compute;
        var accelerators = compute
            .SlotHours.Keys.Append("cpu")
            .Union(compute.SlotsInUse.Keys)
            .Union(quotas.Slots?.Keys ?? [])
            .Order(StringComparer.Ordinal);
        foreach (var accelerator in accelerators)
        {
            long? limit =
                quotas.Slots?.TryGetValue(accelerator, out var slots) == true ? slots : null;
            yield return new(
                $"Slots ({accelerator})",
                compute.SlotsInUse.GetValueOrDefault(accelerator),
                limit,
                DisplayFormat.Count
            )
            {
                SlotHours = compute.SlotHours.GetValueOrDefault(accelerator),
            };
        }

        yield return new(
            "Queued tasks",
            compute.QueuedTasks,
            quotas.QueuedTasks,
            DisplayFormat.Count
        );
        yield return new("Storage", usage.StoredBytes, quotas.StoredBytes, ByteSize.Format);
    }
}
