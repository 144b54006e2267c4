namespace OrleansMl.Contracts.Deletion;

/// <summary>Limits how many versions and finished runs are kept. Whatever meets either condition, is in use or is pinned is kept.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RetentionPolicy")]
public sealed record RetentionPolicy
{
    /// <summary>The number of newest versions or runs to keep, 1 to 1,000,000.</summary>
    [Id(0)]
    public int? KeepLast { get; init; }

    /// <summary>The age in days up to which versions and runs are kept: more than 0, and at most 36,500.</summary>
    [Id(1)]
    public double? KeepDays { get; init; }

    /// <summary>Whether expired resources are deleted permanently instead of being moved to the trash.</summary>
    [Id(2)]
    public bool Purge { get; init; }

    /// <summary>Describes the policy, for example as <c>keep the last 10; purge the rest</c>.</summary>
    public override string ToString()
    {
        string?[] kept =
        [
            KeepLast is null ? null : $"the last {KeepLast}",
            KeepDays is null ? null : $"those younger than {KeepDays} days",
        ];
        return $"keep {string.Join(" and ", kept.OfType<string>())}; {(Purge ? "purge the rest" : "move the rest to the trash")}";
    }
}
