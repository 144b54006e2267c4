using OrleansMl.Updates.Secure;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>A round of secure aggregation with devices in this process, which runs each side by itself.</summary>
/// <param name="Exact">Whether the sum was exactly the survivors' quantized one.</param>
/// <param name="Updates">The number of summed updates.</param>
/// <param name="ServerSeconds">Total server CPU time.</param>
/// <param name="UnmaskSeconds">Wall time from the last share to the unmasked sum.</param>
/// <param name="UploadRatio">The largest total upload of a device, divided by the size of a plain update.</param>
internal sealed record SecureMeasurement(
    bool Exact,
    int Updates,
    double ServerSeconds,
    double UnmaskSeconds,
    double UploadRatio
)
{
    private const int Levels = 1 << 12;

    /// <param name="devices">The number of invited devices.</param>
    /// <param name="vanishing">The fraction of remaining devices that drops out before each of the four steps.</param>
    public static SecureMeasurement Run(
        int devices,
        int elements,
        double vanishing,
        CancellationToken cancellationToken
    )
    {
        var group = new SecureGroup { Name = $"bench/{devices}/0", Size = devices };
        var quantizer = new RingQuantizer(32, Levels, 1);
        var server = new Stopwatches();
        using var state = server.Time(() => new SecureServer(group));
        var sum = new RingSum(elements + 1, 32);
        var expected = new long[elements + 1];
        var gate = new Lock();
        SecureClient[] members =
        [
            .. Enumerable.Range(0, devices).Select(i => new SecureClient(group, i)),
        ];
        var sent = new long[devices];
        long[] left = [.. Enumerable.Range(0, devices)];
        var updates = 0;
        foreach (
            var step in new[]
            {
                SecureStep.Keys,
                SecureStep.Shares,
                SecureStep.Update,
                SecureStep.Unmask,
            }
        )
        {
            cancellationToken.ThrowIfCancellationRequested();
            left = Vanish(left, vanishing, (int)step);
            var answers = server.Time(() =>
                left.Select(device => step is SecureStep.Keys ? [] : state.AnswerFor(device, step)!)
                    .ToArray()
            );
            var messages = new byte[left.Length][];
            Parallel.For(0, left.Length, i =>
            {
                var (device, client) = (left[i], members[left[i]]);
                var message = step switch
                {
                    SecureStep.Keys => client.Keys(),
                    SecureStep.Shares => client.Shares(answers[i]),
                    SecureStep.Unmask => client.Unmask(answers[i]),
                    _ => Update(device, client, answers[i]),
                };
                sent[device] += message.Length;
                messages[i] = step is SecureStep.Update ? [] : message;
            });
            server.Time(() =>
            {
                for (var i = 0; i < left.Length; i++)
                    state.Apply(step, left[i], messages[i]);
                return state.Close(step);
            });
            if (step is SecureStep.Update)
                updates = left.Length;
        }
        var began = System.Diagnostics.Stopwatch.GetTimestamp();
        server.Time(() =>
        {
            sum.Unmask(state.Unmask());
            return sum;
        });
        var unmask = System.Diagnostics.Stopwatch.GetElapsedTime(began).TotalSeconds;
        var plain = new long[elements + 1];
        sum.Read(0, plain);
        foreach (var client in members)
            client.Dispose();
        return new(
            plain.AsSpan().SequenceEqual(expected),
            updates,
            server.Seconds,
            unmask,
            left.Max(device => sent[device]) / (4.0 * elements)
        );

        byte[] Update(long device, SecureClient client, byte[] answer)
        {
            var values = new float[elements];
            var ring = new uint[elements];
            var random = new Random((int)device);
            for (var i = 0; i < elements; i++)
                values[i] = random.NextSingle() * 2 - 1;
            var weight = 1 + device % 7;
            var masked = client.Mask(answer, values, weight, quantizer);
            quantizer.Quantize(values, weight, ring.AsSpan());
            lock (gate)
            {
                // Unmasked rounds also sum their updates, so this is excluded from the server's time.
                sum.Add(0, masked);
                for (var i = 0; i < elements; i++)
                    expected[i] += (int)ring[i];
                expected[^1] += weight;
            }
            return masked;
        }
    }

    /// <summary>Drops a fraction of the devices, at a different offset in each step.</summary>
    private static long[] Vanish(long[] left, double share, int step)
    {
        var gone = (int)(left.Length * share);
        return
        [
            .. left.Where((_, i) => (i + step) % left.Length * (long)gone % left.Length >= gone),
        ];
    }

    /// <summary>Adds up the process's processor time while the server alone works.</summary>
    private sealed class Stopwatches
    {
        public double Seconds { get; private set; }

        public T Time<T>(Func<T> work)
        {
            var before = Environment.CpuUsage.TotalTime;
            var result = work();
            Seconds += (Environment.CpuUsage.TotalTime - before).TotalSeconds;
            return result;
        }
    }
}
