using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Contracts.Tests;

public sealed class RecordTests
{
    public static TheoryData<Type> Records =>
        [
            .. typeof(ResourceName)
                .Assembly.GetTypes()
                .Where(t =>
                    t.Namespace?.StartsWith("OrleansMl.", StringComparison.Ordinal) == true
                    && t.GetCustomAttribute<GenerateSerializerAttribute>() is not null
                ),
        ];

    public static TheoryData<Type> GrainInterfaces =>
        [
            .. typeof(ResourceName)
                .Assembly.GetTypes()
                .Where(t => t.IsInterface && typeof(IGrain).IsAssignableFrom(t)),
        ];

    [Theory]
    [MemberData(nameof(Records))]
    public void Every_record_has_an_OrleansMl_alias(Type record) =>
        Assert.StartsWith(
            "oml.",
            record.GetCustomAttribute<AliasAttribute>()?.Alias,
            StringComparison.Ordinal
        );

    [Theory]
    [MemberData(nameof(Records))]
    public void The_field_ids_of_a_record_are_unique(Type record)
    {
        var ids = record
            .GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Select(p => p.GetCustomAttribute<IdAttribute>()?.Id)
            .Where(id => id is not null)
            .ToList();
        Assert.Equal(ids.Count, ids.Distinct().Count());
    }

    [Fact]
    public void No_property_omits_a_value_from_JSON_that_differs_from_its_default()
    {
        var nullability = new NullabilityInfoContext();
        var lost =
            from type in typeof(ResourceName).Assembly.GetExportedTypes()
            where
                type is { IsAbstract: false, ContainsGenericParameters: false }
                && !type.IsAssignableTo(typeof(Exception))
                && !type.IsAssignableTo(typeof(Attribute))
            from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            where property.SetMethod is { IsPublic: true } && OmitsZeroOrNull(property)
            let initial = InitialValueOf(type, property)
            where
                initial is not null
                && !(
                    property.PropertyType.IsValueType
                    && initial.Equals(Activator.CreateInstance(property.PropertyType))
                )
            select $"{type.Name}.{property.Name}";

        // Mark these with [JsonIgnore(Condition = JsonIgnoreCondition.Never)].
        Assert.Empty(lost);

        bool OmitsZeroOrNull(PropertyInfo property) =>
            (
                property.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition
                ?? ContractsJson.Options.DefaultIgnoreCondition
            ) switch
            {
                JsonIgnoreCondition.WhenWritingNull => nullability.Create(property).WriteState
                    is NullabilityState.Nullable,
                var condition => condition is JsonIgnoreCondition.WhenWritingDefault,
            };

        static object? InitialValueOf(Type type, PropertyInfo property) =>
            type.GetConstructor([]) is { } constructor
                ? property.GetValue(constructor.Invoke([]))
                : type.GetConstructors()
                    .SelectMany(each => each.GetParameters())
                    .FirstOrDefault(parameter =>
                        parameter.HasDefaultValue && parameter.Name == property.Name
                    )
                    ?.DefaultValue;
    }

    [Fact]
    public void A_canary_without_a_latency_limit_has_none_after_a_round_trip()
    {
        var json = JsonSerializer.Serialize(
            new CanaryPolicy { Version = "2", MaxLatencyRatio = null },
            ContractsJson.Options
        );

        Assert.Null(
            JsonSerializer.Deserialize<CanaryPolicy>(json, ContractsJson.Options)!.MaxLatencyRatio
        );
    }

    [Theory]
    [MemberData(nameof(GrainInterfaces))]
    public void Every_grain_method_has_an_alias_and_ends_in_a_cancellation_token(Type grain)
    {
        foreach (var method in grain.GetMethods().Where(m => !m.IsStatic))
        {
            Assert.True(
                method.GetCustomAttribute<AliasAttribute>() is not null,
                $"{grain.Name}.{method.Name} has no [Alias]."
            );
            Assert.True(
                method.GetParameters().LastOrDefault()?.ParameterType == typeof(CancellationToken),
                $"{grain.Name}.{method.Name} does not end in a CancellationToken."
            );
        }
    }
}
