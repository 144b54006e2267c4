using Orleans.Metadata;
using Orleans.Placement;

namespace OrleansMl.Grains.Operations;

/// <summary>Carries the required silo role in the grain type's properties.</summary>
internal sealed class RequireRoleFilterStrategy(string role) : PlacementFilterStrategy(0)
{
    private const string RoleProperty = "role";

    /// <summary>Used by the Orleans runtime, which then reads the role from the properties.</summary>
    public RequireRoleFilterStrategy()
        : this("") { }

    public string Role { get; private set; } = role;

    public override void AdditionalInitialize(GrainProperties properties) =>
        Role = GetPlacementFilterGrainProperty(RoleProperty, properties)
            ?? throw new InvalidOperationException(
                "The grain type's RequireRole attribute specifies no role."
            );

    protected override IEnumerable<KeyValuePair<string, string>> GetAdditionalGrainProperties(
        IServiceProvider services,
        Type grainClass,
        GrainType grainType,
        IReadOnlyDictionary<string, string> existingProperties
    ) => [new(RoleProperty, Role)];
}
