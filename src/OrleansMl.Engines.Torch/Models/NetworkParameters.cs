using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Updates.Numbers;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>All parameters and buffers of a network, in the order of <see cref="ParameterNames.Of"/>.</summary>
internal sealed class NetworkParameters : IDisposable
{
    private readonly Dictionary<string, NetworkParameter> _byName;

    /// <summary>Takes ownership of existing arrays.</summary>
    public NetworkParameters(IReadOnlyList<NetworkParameter> all)
    {
        All = all;
        Trained = [.. all.Where(parameter => parameter.Spec.Trained)];
        _byName = all.ToDictionary(parameter => parameter.Spec.Name);
    }

    public IReadOnlyList<NetworkParameter> All { get; }

    /// <summary>The trainable parameters.</summary>
    public IReadOnlyList<NetworkParameter> Trained { get; }

    /// <summary>An array's tensor.</summary>
    public torch.Tensor this[string name] => _byName[name].Tensor;

    /// <summary>An array's tensor, or null when the network has none of the name.</summary>
    public torch.Tensor? Find(string name) => _byName.GetValueOrDefault(name)?.Tensor;

    /// <summary>
    /// Initializes a network from a seed: linear and convolution weights and biases uniform within ±1/√inputs (torch's default), embeddings
    /// normal, normalizations 1 and 0.
    /// </summary>
    /// <param name="plan">The model.</param>
    /// <param name="seed">The run's seed.</param>
    /// <param name="device">Where the arrays are kept.</param>
    /// <param name="given">Creates the arrays that no layer of the plan describes, by name.</param>
    public static NetworkParameters Initialize(
        ModelPlan plan,
        long seed,
        torch.Device device,
        IReadOnlyDictionary<string, Func<torch.Tensor>>? given = null
    )
    {
        using var generator = SharedGenerator.Lock.EnterScope();
        torch.manual_seed(
            (long)(SplitMix64.For(seed, RandomPurpose.Initialization, 0).Next() >> 1)
        );
        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        var initializer = new ParameterInitializer();
        initializer.Add(plan);
        var all = ParameterNames
            .Of(plan)
            .Select(spec =>
            {
                using var inner = torch.NewDisposeScope();
                var tensor = (
                    given?.GetValueOrDefault(spec.Name)?.Invoke() ?? initializer.Make(spec)
                )
                    .to(device)
                    .detach();
                tensor.requires_grad = spec.Trained;
                tensor.DetachFromDisposeScope();
                return new NetworkParameter(spec, tensor);
            });
        return new NetworkParameters([.. all]);
    }

    /// <summary>A copy of every array's values.</summary>
    public IReadOnlyList<float[]> ToArrays() => [.. All.Select(parameter => parameter.ToArray())];

    /// <summary>Overwrites every array.</summary>
    public void Set(IReadOnlyList<float[]> values)
    {
        foreach (var (parameter, array) in All.Zip(values))
            parameter.Set(array);
    }

    /// <summary>Copies every array on its device. The copies take no gradients.</summary>
    public NetworkParameters Clone()
    {
        using var scope = torch.NewDisposeScope();
        return new([
            .. All.Select(parameter =>
                parameter with
                {
                    Tensor = parameter.Tensor.detach().clone().DetachFromDisposeScope(),
                }
            ),
        ]);
    }

    /// <summary>Overwrites every array with that of a <see cref="Clone"/>.</summary>
    public void CopyFrom(NetworkParameters source)
    {
        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        foreach (var (parameter, other) in All.Zip(source.All))
            parameter.Tensor.copy_(other.Tensor);
    }

    /// <summary>The state by name, for the exporter.</summary>
    public IReadOnlyList<NamedParameter> ToNamed() =>
        [
            .. All.Select(parameter => new NamedParameter(
                parameter.Spec.Name,
                parameter.Spec.Shape,
                parameter.ToArray()
            )),
        ];

    public void Dispose()
    {
        foreach (var parameter in All)
            parameter.Tensor.Dispose();
    }
}
