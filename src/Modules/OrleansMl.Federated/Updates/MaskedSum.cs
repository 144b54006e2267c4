using Microsoft.Win32.SafeHandles;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Rounds;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Updates;

/// <summary>Sums and unmasks a group's masked updates on the aggregation threads.</summary>
internal sealed class MaskedSum
{
    private readonly RoundForm _form;
    private readonly FoldingService _threads;
    private readonly RingSum _sum;

    private MaskedSum(RoundForm form, FoldingService threads)
    {
        _form = form;
        _threads = threads;
        _sum = new RingSum(ElementsOf(form), form.Plan.Plan.Secure!.RingBits);
    }

    /// <summary>The sum of the weights, which the devices masked with their updates.</summary>
    public long Weight
    {
        get
        {
            Span<long> weight = stackalloc long[1];
            _sum.Read(_sum.Elements - 1, weight);
            return weight[0];
        }
    }

    /// <summary>Sums masked updates.</summary>
    /// <param name="rows">The ledger rows, including inline data.</param>
    /// <param name="files">Provides the updates too large to inline.</param>
    public static async Task<MaskedSum> OfAsync(
        RoundForm form,
        IAsyncEnumerable<UpdateEntry> rows,
        RoundFiles files,
        FoldingService threads
    )
    {
        var sum = new MaskedSum(form, threads);
        await foreach (var row in rows)
        {
            using var lease = row.Inline.IsEmpty
                ? await files.AcquireAsync(row.Content, CancellationToken.None)
                : null;
            using var update = lease is null
                ? Open(form, row.Inline)
                : Open(form, File.OpenHandle(lease.Path));
            await threads.RunAsync(sum._sum.Elements, () =>
            {
                update.AddTo(sum._sum);
                return true;
            });
        }
        return sum;
    }

    /// <summary>Opens an update in memory.</summary>
    /// <exception cref="InvalidDataException">The update does not match the plan.</exception>
    public static MaskedUpdate Open(RoundForm form, ReadOnlyMemory<byte> content) =>
        MaskedUpdate.Open(content, ElementsOf(form), form.Plan.Plan.Secure!.RingBits);

    /// <summary>Opens an update on disk and takes ownership of the handle.</summary>
    /// <exception cref="InvalidDataException">The update does not match the plan.</exception>
    public static MaskedUpdate Open(RoundForm form, SafeFileHandle file) =>
        MaskedUpdate.Open(file, ElementsOf(form), form.Plan.Plan.Secure!.RingBits);

    /// <summary>Returns the number of ring elements per update.</summary>
    public static long ElementsOf(RoundForm form) =>
        MaskedUpdate.ElementsOf(form.Layout, form.Codec);

    /// <summary>Removes the masks. Call only once.</summary>
    public Task UnmaskAsync(UnmaskPlan plan) =>
        Task.WhenAll(
            Enumerable
                .Range(0, _sum.Windows)
                .Select(window => _threads.RunAsync(_sum.Elements, () =>
                    {
                        _sum.Unmask(plan, window);
                        return true;
                    }))
        );

    /// <summary>Writes the unmasked sum as a <see cref="PartialSum"/>, after which aggregation proceeds as usual.</summary>
    public Task WriteAsync(Stream stream) => _threads.RunAsync(_sum.Elements, () =>
        {
            using var sum = new FixedPointSum(_form.Layout.Elements);
            Spread(sum);
            PartialSum.Write(stream, [sum]);
            return true;
        });

    private void Spread(FixedPointSum into)
    {
        var places = _form.Codec is RandomMaskCodec codec ? codec.GetPlaces(_form.Layout) : default;
        var values = new long[Math.Min(MaskStream.Window, _sum.Elements - 1)];
        for (long offset = 0; offset < _sum.Elements - 1; offset += values.Length)
        {
            var window = values.AsSpan(0, (int)Math.Min(values.Length, _sum.Elements - 1 - offset));
            _sum.Read(offset, window);
            if (places.IsEmpty)
                into.Add(offset, window);
            else
                for (var i = 0; i < window.Length; i++)
                    into.Add(places[(int)offset + i], window.Slice(i, 1));
        }
    }
}
