using OrleansMl.Core.Work;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Custom;

namespace OrleansMl.Services.Extensibility;

/// <summary>Runs at startup, because extensions may be registered before the built-in types.</summary>
internal sealed class ExtensionValidator(
    IEnumerable<WorkKind> kinds,
    IEnumerable<StepKind> steps,
    IEnumerable<NamedStrategy> strategies
) : IConfigurationValidator
{
    private const int MaxStateCount = 8;

    public void ValidateConfiguration()
    {
        if (kinds.All(kind => kind is CustomWorkKind))
            throw new OrleansConfigurationException(
                "Custom task types and strategies require AddOrleansMl on the same silo."
            );

        // A task type's name is also the name of its slots and of its flow step.
        string[] taken =
        [
            .. kinds.Select(kind => kind.Name),
            .. steps.Select(step => step.Name),
            .. Accelerators.All,
            Accelerators.Auto,
        ];
        foreach (var kind in kinds.OfType<CustomWorkKind>())
        {
            if (taken.Count(name => name == kind.Name) > 1)
                throw new OrleansConfigurationException(
                    $"The task type name '{kind.Name}' is built in or registered twice. Choose another name."
                );
        }

        foreach (var (name, strategy) in strategies)
        {
            if (strategies.Count(other => other.Name == name) > 1)
                throw new OrleansConfigurationException(
                    $"The strategy name '{name}' is registered twice."
                );
            if (strategy.StateCount is < 0 or > MaxStateCount)
                throw new OrleansConfigurationException(
                    $"Strategy '{name}': expected a StateCount of 0 to {MaxStateCount}, got {strategy.StateCount}."
                );
        }
    }
}
