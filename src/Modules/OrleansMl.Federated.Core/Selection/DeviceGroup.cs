using System.Security.Cryptography;
using System.Text;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>The devices that are held out of a model's training, or all others. A device stays in its group in all jobs of that model.</summary>
/// <param name="Key">The hash of the model's name.</param>
/// <param name="Fraction">The fraction of devices that are held out. A higher one only adds devices.</param>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceGroup")]
public sealed record DeviceGroup(
    [property: Id(0)] int Key,
    [property: Id(1)] double Fraction,
    [property: Id(2)] bool IsHeldOut
)
{
    public static DeviceGroup HeldOutOf(string model, double fraction) =>
        new(
            BitConverter.ToInt32(SHA256.HashData(Encoding.UTF8.GetBytes(model))),
            fraction,
            IsHeldOut: true
        );

    public bool Contains(long device) =>
        new SplitMix64(((ulong)(uint)Key << 32) ^ (ulong)device).NextDouble() < Fraction
        == IsHeldOut;
}
