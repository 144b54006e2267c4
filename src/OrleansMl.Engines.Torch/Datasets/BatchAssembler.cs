using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Gathers table rows into tensors in one pass, converting images. Buffers are reused, so a batch is valid only until the next one of the same size.</summary>
internal sealed class BatchAssembler : IDisposable
{
    /// <summary>How many rows ahead of the one that is copied are prefetched.</summary>
    private const int Lookahead = 4;

    private readonly SplitTable _table;
    private readonly ModelPlan _plan;
    private readonly PixelConverter?[] _converters;
    private readonly ImageAugmenter?[] _augmenters;
    private readonly Dictionary<int, Batch> _batches = [];
    private readonly int _views;

    /// <param name="augmentation">The optional image augmentation. Contrastive training gets each row twice: all first views, then all second views.</param>
    public BatchAssembler(
        SplitTable table,
        ModelPlan plan,
        AugmentationConfig? augmentation = null,
        long seed = 0
    )
    {
        _table = table;
        _plan = plan;
        _views = augmentation is not null && plan.LearnsFromPairs() ? 2 : 1;
        _converters =
        [
            .. _table.Features.Select(column =>
                column is FeatureColumn.Image image ? new PixelConverter(image.Transform) : null
            ),
        ];
        _augmenters =
        [
            .. _table.Features.Select(column =>
                column is FeatureColumn.Image image && augmentation is not null
                    ? new ImageAugmenter(augmentation, image.Transform, seed)
                    : null
            ),
        ];
    }

    public void Dispose()
    {
        foreach (var batch in _batches.Values)
            batch.Dispose();
        _batches.Clear();
    }

    /// <param name="rows">The row indices.</param>
    /// <param name="step">The step, which seeds augmentation.</param>
    public Batch Assemble(ReadOnlySpan<int> rows, long step = 0)
    {
        ref var batch = ref CollectionsMarshal.GetValueRefOrAddDefault(
            _batches,
            rows.Length,
            out var exists
        );
        if (!exists)
            batch = Allocate(rows.Length);
        for (var i = 0; i < _table.Features.Count; i++)
            Gather(i, rows, step, batch!.Features[i].bytes);
        for (var i = 0; i < _table.Targets.Count; i++)
        {
            Gather(_table.Targets[i], _plan.Heads[i], rows, batch!.Targets[i].bytes);
            if (_table.Targets[i].Probabilities is { } probabilities)
                Gather(probabilities, rows, batch.Probabilities[i]!.bytes);
        }
        return batch!;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Gather(int feature, ReadOnlySpan<int> rows, long step, Span<byte> destination)
    {
        switch (_table.Features[feature])
        {
            case FeatureColumn.Image image:
                _augmenters[feature]?.Begin(step, feature);
                var pixels = MemoryMarshal.Cast<byte, float>(destination);
                for (var i = 0; i < _views; i++)
                    GatherImages(
                        image,
                        _converters[feature]!,
                        _augmenters[feature],
                        rows,
                        pixels[(i * rows.Length * image.Length)..]
                    );
                break;
            case FeatureColumn.Category category:
                var indices = MemoryMarshal.Cast<byte, long>(destination);
                for (var i = 0; i < rows.Length; i++)
                    indices[i] = category.Index[rows[i]][0];
                break;
            case FeatureColumn.Dense dense:
                Gather(dense.Values, rows, destination);
                break;
            case FeatureColumn.Sparse { Values: var sparse }:
                var values = MemoryMarshal.Cast<byte, float>(destination);
                for (var i = 0; i < rows.Length; i++)
                    sparse.Expand(rows[i], values[(i * sparse.Width)..]);
                break;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Gather(
        RowStore<float> source,
        ReadOnlySpan<int> rows,
        Span<byte> destination
    )
    {
        var values = MemoryMarshal.Cast<byte, float>(destination);
        for (var i = 0; i < rows.Length; i++)
        {
            if (i + Lookahead < rows.Length)
                source.Prefetch(rows[i + Lookahead]);
            source[rows[i]].CopyTo(values[(i * source.Width)..]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void GatherImages(
        FeatureColumn.Image image,
        PixelConverter converter,
        ImageAugmenter? augmenter,
        ReadOnlySpan<int> rows,
        Span<float> destination
    )
    {
        var width = image.Length;
        for (var i = 0; i < rows.Length; i++)
        {
            if (i + Lookahead < rows.Length)
                image.Rows.Prefetch(rows[i + Lookahead]);
            var pixels = image.Pixels(rows[i]);
            var brightness = 1f;
            if (augmenter is not null)
                pixels = augmenter.Next(pixels, out brightness);
            converter.Convert(pixels, brightness, destination.Slice(i * width, width));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Gather(
        TargetColumn target,
        HeadPlan head,
        ReadOnlySpan<int> rows,
        Span<byte> destination
    )
    {
        if (target is TargetColumn.Category category)
        {
            var classes = MemoryMarshal.Cast<byte, long>(destination);
            for (var i = 0; i < rows.Length; i++)
                classes[i] = category.Classes[rows[i]][0];
            return;
        }
        var floats = MemoryMarshal.Cast<byte, float>(destination);
        if (target is TargetColumn.Number { Values.Width: > 1 } vectors)
        {
            Gather(vectors.Values, rows, destination);
            foreach (ref var value in floats)
                value = (value - head.TargetShift) / head.TargetScale;
            return;
        }

        for (var i = 0; i < rows.Length; i++)
        {
            floats[i] = target switch
            {
                TargetColumn.Binary binary => binary.Flags[rows[i]][0],
                TargetColumn.Number number => (number.Values[rows[i]][0] - head.TargetShift)
                    / head.TargetScale,
                _ => throw new NotSupportedException(
                    $"{target.GetType().Name} cannot be converted to a tensor."
                ),
            };
        }
    }

    private Batch Allocate(int rows)
    {
        // The tensors are detached from all dispose scopes and live as long as the assembler.
        using var scope = torch.NewDisposeScope();
        var batch = new Batch(
            rows,
            [.. _table.Features.Select(column => Allocate(column, rows * _views))],
            [
                .. _table.Targets.Select(target =>
                    torch.empty(
                        target is TargetColumn.Number { Values.Width: > 1 and var width }
                            ? [rows, width]
                            : [rows],
                        dtype: target is TargetColumn.Category
                            ? torch.ScalarType.Int64
                            : torch.ScalarType.Float32
                    )
                ),
            ]
        )
        {
            Probabilities =
            [
                .. _table.ProbabilityWidths.Select(width =>
                    width == 0 ? null : torch.empty(rows, width)
                ),
            ],
        };
        foreach (var tensor in batch.Tensors)
            tensor.DetachFromDisposeScope();
        return batch;
    }

    private static torch.Tensor Allocate(FeatureColumn column, int rows) =>
        column switch
        {
            FeatureColumn.Image image => torch.empty(
                rows,
                image.Transform.Height,
                image.Transform.Width,
                image.Transform.Channels
            ),
            FeatureColumn.Category => torch.empty(rows, dtype: torch.ScalarType.Int64),
            FeatureColumn.Dense dense => torch.empty(rows, dense.Values.Width),
            FeatureColumn.Sparse sparse => torch.empty(rows, sparse.Values.Width),
            _ => throw new NotSupportedException(
                $"{column.GetType().Name} cannot be converted to a tensor."
            ),
        };
}
