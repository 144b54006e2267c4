using System.Buffers;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Events;
using OrleansMl.Core.Tensors;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Ranges;

/// <summary>A partition's next events, parsed and scored by the shared model. Preparing them changes nothing, so it can be repeated.</summary>
internal sealed class EventBatch
{
    // Events are scored in chunks that share one buffer, and whose inputs stay out of the large object heap.
    private const int ChunkBytes = 64_000;
    private const int MinChunkRows = 32;

    // Exceeds any model's number of priority levels, so that online requests go first.
    private static readonly InferenceParameters LowestPriority = new() { Priority = 100 };

    private readonly ArrayBufferWriter<byte> _inputs = new();
    private readonly List<Range> _rows = [];
    private readonly List<Item> _scored = [];

    private EventBatch(IReadOnlyList<LoggedEvent> events) =>
        Items = [.. events.Select(logged => new Item(logged))];

    public List<Item> Items { get; }

    /// <summary>The events that can be learned, without resets.</summary>
    public IEnumerable<Item> Scored => Items.Where(item => item.Error is null && !item.IsReset);

    public static LoggedEvent ToEvent(ReadOnlyMemory<byte> row, long position) =>
        new(Partition: 0, position, DateTimeOffset.UnixEpoch, new() { Id = "", Data = row });

    /// <summary>Scores rows that are not to be learned, and so need only the version's inputs.</summary>
    public static async Task<List<Item>> ScoreRowsAsync(
        IEnumerable<LoggedEvent> rows,
        LearnerBinding binding,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        var batch = await PrepareAsync(
            [.. rows],
            binding,
            partitions: null,
            services,
            cancellationToken
        );
        return batch.Items;
    }

    public static async Task<EventBatch> PrepareAsync(
        IReadOnlyList<LoggedEvent> events,
        LearnerBinding binding,
        int? partitions,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        var batch = new EventBatch(events);
        for (var first = 0; first < events.Count; )
        {
            var chunk = batch.TakeChunk(first);
            first += chunk.Count;
            if (
                !await TryScoreDirectlyAsync(
                    chunk,
                    binding,
                    partitions,
                    services,
                    cancellationToken
                )
            )
                await batch.ScoreChunkAsync(
                    chunk,
                    binding,
                    partitions,
                    services,
                    cancellationToken
                );
        }

        return batch;
    }

    // Parses each event once. An unusual event leaves its chunk to the general path, which also explains what is wrong with it.
    private static async ValueTask<bool> TryScoreDirectlyAsync(
        List<Item> chunk,
        LearnerBinding binding,
        int? partitions,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        if (
            partitions is not { } count
            || binding is not { Model: { } model, Reader: { DatesFeatures: false } reader }
            || chunk.Exists(item => item.IsReset)
            || services.Json.CreateInstanceWriter(model.Signature, chunk.Count) is not { } inputs
        )
            return false;

        try
        {
            foreach (var item in chunk)
            {
                var logged = item.Event;
                item.Row = reader.ReadEvent(logged.Message.Data.Span, inputs, logged.PublishedAt);
                RequirePartition(item, reader, count);
            }

            await PredictAsync(chunk, inputs.ToTensors(), model, services, cancellationToken);
            return true;
        }
        catch (InvalidInputException)
        {
            return false;
        }
    }

    private static void RequirePartition(Item item, KeyRowReader reader, int partitions)
    {
        if (
            item.Row.Key is not { } key
            || EventPartitions.Of(key, partitions) != item.Event.Partition
        )
            throw new InvalidInputException(
                $"The event was published with another key than '{item.Row.Key}', the value of its field '{reader.KeyField}'. Publish it again with that key, or without one."
            );
    }

    private static async Task PredictAsync(
        List<Item> items,
        IReadOnlyList<InferenceTensor> inputs,
        SharedModel model,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        var terms = model.Terms.Read(inputs, items.Count);
        var response = await services.Models.PredictAsync(
            model.Call with
            {
                IsUnmonitored = true,
            },
            new InferenceRequest { Inputs = inputs, Parameters = LowestPriority },
            cancellationToken
        );
        var shared = model.Output.Read(response.Outputs, items.Count);
        response.Release();
        for (var i = 0; i < items.Count; i++)
        {
            items[i].Shared = shared[i];
            items[i].Terms = terms.AsMemory(i * model.Terms.Count, model.Terms.Count);
        }
    }

    private List<Item> TakeChunk(int first)
    {
        var count = 0;
        for (var bytes = 0L; count < Math.Min(Items.Count - first, EventChecks.MaxBatch); count++)
        {
            bytes += Items[first + count].Event.Message.Data.Length;
            if (count >= MinChunkRows && bytes > ChunkBytes)
                break;
        }

        return Items.GetRange(first, count);
    }

    private async Task ScoreChunkAsync(
        List<Item> chunk,
        LearnerBinding binding,
        int? partitions,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        foreach (var item in chunk)
            Read(item, binding.Reader, partitions);
        if (binding.Model is { } model && _rows.Count > 0)
            await ScoreAsync(0, _rows.Count, model, services, cancellationToken);
        _inputs.ResetWrittenCount();
        _rows.Clear();
        _scored.Clear();
    }

    private void Read(Item item, KeyRowReader reader, int? partitions)
    {
        try
        {
            var json = item.Event.Message.Data;
            var start = _inputs.WrittenCount;
            item.Row =
                item.IsReset || partitions is null
                    ? reader.Read(json.Span, _inputs)
                    : reader.ReadEvent(json.Span, _inputs, item.Event.PublishedAt);
            if (partitions is { } count)
                RequirePartition(item, reader, count);
            if (item.IsReset)
                return;

            _rows.Add(start.._inputs.WrittenCount);
            _scored.Add(item);
        }
        catch (InvalidInputException error)
        {
            item.Error = error.Message;
        }
    }

    // Halves a rejected batch until the invalid events are isolated.
    private async Task ScoreAsync(
        int first,
        int count,
        SharedModel model,
        RangeServices services,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var inputs = model.ToTensors(
                services.Json,
                _inputs,
                CollectionsMarshal.AsSpan(_rows).Slice(first, count),
                names: new InstanceNames("data") { IsSingle = true }
            );
            await PredictAsync(
                _scored.GetRange(first, count),
                inputs,
                model,
                services,
                cancellationToken
            );
        }
        catch (InvalidInputException error) when (count == 1)
        {
            _scored[first].Error = error.Message;
        }
        catch (InvalidInputException)
        {
            await ScoreAsync(first, count / 2, model, services, cancellationToken);
            await ScoreAsync(
                first + (count / 2),
                count - (count / 2),
                model,
                services,
                cancellationToken
            );
        }
    }

    /// <summary>One event of the batch.</summary>
    internal sealed class Item(LoggedEvent logged)
    {
        public LoggedEvent Event => logged;

        public bool IsReset => !EventKeys.IsData(logged);

        public KeyRow Row { get; set; }

        public double Shared { get; set; }

        /// <summary>The key's prediction before it learned the event; null unless it did, and for a late event.</summary>
        public double? Predicted { get; set; }

        public Memory<double> Terms { get; set; }

        /// <summary>Why the event cannot be learned; null if it can.</summary>
        public string? Error { get; set; }
    }
}
