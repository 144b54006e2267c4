using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated;

/// <summary>The tensors of a model that stay on the device. They are ordered by name, because the files of two jobs may differ in order.</summary>
internal sealed class PersonalWeights
{
    private readonly DeviceWeights _weights;

    /// <param name="initial">The weights as the cluster sent them. <see cref="Load"/> changes them in place.</param>
    /// <param name="model">Lists the shared tensors.</param>
    /// <param name="targets">The manifest's targets.</param>
    public PersonalWeights(
        DeviceWeights initial,
        DevicePlanModel model,
        IReadOnlyList<DeviceTarget> targets
    )
    {
        _weights = initial;
        Names =
        [
            .. initial
                .Names.Except(model.Tensors.Select(tensor => tensor.Name))
                .Order(StringComparer.Ordinal),
        ];

        var labels = targets.SelectMany(target => (target.Classes ?? []).Prepend(target.Name));
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(string.Join('\0', labels.Concat(Names))));
        hash.AppendData(ToBytes());
        Lineage = Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    public IReadOnlyList<string> Names { get; }

    /// <summary>Identifies the model across its jobs, because versions keep the initial values of personal tensors.</summary>
    public string Lineage { get; }

    private int Bytes => Names.Sum(name => _weights[name].Length) * sizeof(float);

    public byte[] ToBytes()
    {
        var bytes = new byte[Bytes];
        var rest = MemoryMarshal.Cast<byte, float>(bytes.AsSpan());
        foreach (var name in Names)
        {
            _weights[name].CopyTo(rest);
            rest = rest[_weights[name].Length..];
        }
        return bytes;
    }

    /// <summary>Overwrites the tensors with a result of <see cref="ToBytes"/>, if there is one.</summary>
    public void Load(byte[]? saved)
    {
        if (saved?.Length != Bytes)
            return;

        var rest = MemoryMarshal.Cast<byte, float>(saved.AsSpan());
        foreach (var name in Names)
        {
            rest[.._weights[name].Length].CopyTo(_weights[name]);
            rest = rest[_weights[name].Length..];
        }
    }
}
