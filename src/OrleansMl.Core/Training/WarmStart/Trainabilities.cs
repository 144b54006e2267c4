using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Describes whether a model can be fine-tuned, and groups its parameters.</summary>
public static class Trainabilities
{
    private const int MaxGroups = 50;

    /// <summary>A module with at most this many tensors is listed as a whole, which includes a transformer block.</summary>
    private const int MaxUndividedTensors = 18;

    private static readonly string[] FixedGroups = [LearningRateMultipliers.Trunk, "heads"];

    /// <summary>Describes a model that cannot be fine-tuned.</summary>
    public static Trainability None(string reason) =>
        new() { IsTrainable = false, Reason = reason.TrimEnd('.') };

    /// <summary>Describes a model that was trained from a configuration.</summary>
    public static Trainability Of(ModelPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        if (plan.Heads is [{ Task: { } task }])
            return None(
                task.Descriptor.Supports(TaskCapability.Updates)
                    ? $"a model of type {task.Descriptor.Key} can only be updated with 'rows: new'"
                    : $"a model of type {task.Descriptor.Key} is always trained from scratch"
            );

        return plan.Family.DescribeTrainability(plan);
    }

    /// <summary>Describes a configured network, which may be a linear model.</summary>
    internal static Trainability OfNetwork(ModelPlan plan)
    {
        if (LogLinks.AreIn(plan))
            return None(
                "it is a linear model with a Poisson or Tweedie loss, which can only be updated with 'rows: new'"
            );

        var parameters = ParameterNames.Of(plan).Where(parameter => parameter.Trained).ToList();
        var groups = LearningRateMultipliers
            .NamesOf(plan)
            .Select(name => new ParameterGroup
            {
                Name = name,
                Parameters = parameters
                    .Where(parameter => LearningRateMultipliers.Covers(name, parameter.Name))
                    .Sum(parameter => parameter.Elements),
            });
        return Of("network", ParameterCount.Of(plan), groups.Where(group => group.Parameters > 0));
    }

    /// <summary>Describes the graph in an ONNX file. This reads the file, but not its large tensors.</summary>
    public static Trainability OfGraph(Func<Stream> open)
    {
        try
        {
            var graph = TrainableGraph.Read(open);
            if ((graph.FindSizeObstacle() ?? graph.FindObstacle()) is { } obstacle)
                return None(obstacle);

            var weights = WeightsInOrderOfUse(graph);
            var count = weights.Sum(weight => weight.Elements());
            var always = FixedGroups.Select(name => new ParameterGroup { Name = name });
            return Of("graph", count, always.Concat(Group(weights)));
        }
        catch (InvalidDataException error)
        {
            return None(error.Message);
        }
    }

    /// <summary>Groups parameters by their top-level module, and divides a module that holds much of the model into its submodules.</summary>
    internal static IEnumerable<ParameterGroup> Group(IReadOnlyList<GraphParameter> weights)
    {
        var modules = Divide("", weights);
        for (var i = 0; i < modules.Count; i++)
        {
            var module = modules[i];
            var tensors = module.Count();
            var isLarge = tensors > MaxUndividedTensors && tensors * 3 > weights.Count;
            var isOnly = modules.Count == 1;
            if (!isLarge && !isOnly && !FixedGroups.Contains(module.Key))
                continue;

            // Below a layer, there are only its weight and bias.
            var parts = Divide(module.Key, module);
            if (
                parts.Exists(part => part.Key == module.Key)
                || parts.TrueForAll(part => part.All(weight => weight.Path == part.Key))
                || modules.Count + parts.Count + FixedGroups.Length > MaxGroups + 1
            )
                continue;

            modules.RemoveAt(i);
            modules.InsertRange(i--, parts);
        }

        return modules
            .Where(module => !FixedGroups.Contains(module.Key))
            .Select(module => new ParameterGroup
            {
                Name = module.Key,
                Parameters = module.Sum(weight => weight.Elements()),
                FrozenParameters = module.Sum(weight => weight.IsFrozen ? weight.Elements() : 0),
            });
    }

    private static List<GraphParameter> WeightsInOrderOfUse(TrainableGraph graph)
    {
        var positions = graph
            .Model.Graph.Node.Where(node => node.OpType != "Identity")
            .SelectMany(OnnxNodes.AllInputs)
            .Distinct()
            .Index()
            .ToDictionary(use => use.Item, use => use.Index);
        return
        [
            .. graph
                .Parameters.Where(weight => weight.StatisticOf is null)
                .OrderBy(weight => positions.GetValueOrDefault(weight.Name, int.MaxValue)),
        ];
    }

    private static List<IGrouping<string, GraphParameter>> Divide(
        string prefix,
        IEnumerable<GraphParameter> weights
    ) =>
        [
            .. weights.GroupBy(weight =>
                weight.Path.IndexOfAny(['.', '/'], Math.Min(prefix.Length + 1, weight.Path.Length))
                    is >= 0
                        and var end
                    ? weight.Path[..end]
                    : weight.Path
            ),
        ];

    private static Trainability Of(string kind, long parameters, IEnumerable<ParameterGroup> groups)
    {
        var all = groups.ToList();
        var largest = all.OrderByDescending(group => group.Parameters ?? long.MaxValue)
            .Take(MaxGroups)
            .ToHashSet();
        return new Trainability
        {
            IsTrainable = true,
            Kind = kind,
            Parameters = parameters,
            Groups = all.FindAll(largest.Contains),
            OmittedGroups = all.Count - largest.Count,
        };
    }
}
