using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using OrleansMl.Updates.Noise;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

public sealed partial class SecureClient
{
    /// <summary>
    /// Builds the masked update: the weighted, quantized values followed by the weight, as ring elements. Keep the result for retries, because
    /// masks must never cover two different updates and each call draws new noise.
    /// </summary>
    /// <param name="answer">The server's response, with the remaining neighbors and their shares.</param>
    /// <param name="values">The update, clipped and finite.</param>
    /// <param name="weight">The update's weight, at least 1.</param>
    /// <param name="quantizer">The plan's quantizer.</param>
    /// <param name="noise">The standard deviation of this device's noise, in levels: the sum's, divided by the square root of the minimum update count. 0 for none.</param>
    /// <returns>Little-endian elements, one more than <paramref name="values"/>.</returns>
    /// <exception cref="SecureFailedException">Too few neighbors remain to reconstruct this device's secrets, or a different update was already masked.</exception>
    /// <exception cref="InvalidDataException">The response is invalid for this step.</exception>
    public byte[] Mask(
        ReadOnlyMemory<byte> answer,
        ReadOnlySpan<float> values,
        long weight,
        RingQuantizer quantizer,
        double noise = 0
    )
    {
        ArgumentNullException.ThrowIfNull(quantizer);
        var devices = Take(SecureStep.Update, answer).Devices("devices");
        var neighbours = Neighbours.Read(Earlier(SecureStep.Shares));
        if (devices.Length < neighbours.Threshold)
            throw new SecureFailedException(
                Invariant(
                    $"Only {devices.Length} of this device's neighbours remain in {_group.Name}, but {neighbours.Threshold} are required for secure aggregation. The device will therefore not send its update."
                )
            );
        var ring = new byte[(values.Length + 1L) * (quantizer.RingBits / 8)];
        var masks = Masks(devices, neighbours);
        if (quantizer.RingBits == 32)
            Fill(MemoryMarshal.Cast<byte, uint>(ring.AsSpan()), values);
        else
            Fill(MemoryMarshal.Cast<byte, ulong>(ring.AsSpan()), values);
        var hash = SHA256.HashData(ring);
        if (_masked is not null && !_masked.AsSpan().SequenceEqual(hash))
            throw new SecureFailedException(
                $"A different update was already masked for {_group.Name}. Masking a second update would reveal the difference between the two updates. Resend the original update."
            );
        _masked = hash;
        _responses[(int)SecureStep.Update] = answer.ToArray();
        return ring;

        void Fill<T>(Span<T> elements, ReadOnlySpan<float> values)
            where T : unmanaged, IBinaryInteger<T>
        {
            quantizer.Quantize(values, weight, elements[..^1]);
            if (noise != 0)
                AddNoise(elements[..^1], noise);
            elements[^1] = T.CreateTruncating(weight);
            MaskStream.Add(masks, 0, elements);
        }
    }

    /// <summary>Returns the self mask and one pairwise mask per neighbor. The lower-numbered device adds a pairwise mask and the other subtracts it.</summary>
    private List<MaskKey> Masks(long[] devices, Neighbours neighbours)
    {
        var masks = new List<MaskKey>(devices.Length + 1)
        {
            new(SecureSecrets.SelfMask(_self, _context), Subtract: false),
        };
        foreach (var device in devices)
        {
            var agreed = _maskKey.Agree(neighbours.MaskKey(neighbours.IndexOf(device)));
            masks.Add(
                new(
                    SecureSecrets.PairMask(agreed, _context, _device, device),
                    Subtract: _device > device
                )
            );
        }
        return masks;
    }

    private static void AddNoise<T>(Span<T> elements, double deviation)
        where T : unmanaged, IBinaryInteger<T>
    {
        var source = new DiscreteGaussian();
        var noise = new long[Math.Min(elements.Length, MaskStream.Window)];
        while (elements.Length > 0)
        {
            var window = noise.AsSpan(0, Math.Min(noise.Length, elements.Length));
            window.Clear();
            source.Add(window, deviation);
            for (var i = 0; i < window.Length; i++)
                elements[i] += T.CreateTruncating(window[i]);
            elements = elements[window.Length..];
        }
    }
}
