namespace OrleansMl.Engines.Torch.Graphs.Memory;

/// <summary>A program cut into segments, of which only the last keeps its activations.</summary>
internal sealed class SegmentedProgram : IDisposable
{
    private readonly IReadOnlyList<string> _inputs;
    private readonly List<GraphProgram> _segments = [];

    /// <summary>Cuts a program. The two share their constants and subgraphs.</summary>
    public SegmentedProgram(GraphProgram whole)
    {
        var nodes = whole.Nodes;
        var held = whole.Held;
        var cuts = SegmentBoundaries.Of(nodes, held.Keys.Where(name => held[name].IsParameter));
        _inputs = whole.Inputs;

        HashSet<string> needed = [];
        var end = nodes.Count;
        foreach (var start in cuts.Prepend(0).Reverse())
        {
            List<GraphNode> own = [.. nodes.Take(start..end)];
            var computed = own.SelectMany(node => node.Outputs).Distinct().ToList();
            var outputs = end == nodes.Count ? whole.Outputs : computed.FindAll(needed.Contains);
            var read = own.SelectMany(node => node.Inputs)
                .Concat(outputs)
                .Except(computed.Append(""))
                .ToLookup(held.ContainsKey);

            var constants = read[true].ToDictionary(name => name, name => held[name].Share());
            _segments.Insert(0, new GraphProgram(own, [.. read[false]], outputs, constants));
            needed.UnionWith(read[false]);
            end = start;
        }
    }

    /// <summary>Computes each part's outputs, which the caller owns, and records the segments that must be repeated.</summary>
    public GraphValue[][] Run(GraphValue[][] parts, RunMode mode, Recomputation recomputation)
    {
        var values = Array.ConvertAll(parts, part => _inputs.Zip(part).ToDictionary());
        List<RecordedSegment> frozen = [];
        try
        {
            foreach (var program in _segments.SkipLast(1))
            {
                var segment = new RecordedSegment(program, InputsOf(program), mode);
                frozen.Add(segment);
                segment.Forward();
                foreach (var (known, outputs) in values.Zip(segment.Outputs))
                    Remember(known, program, outputs);

                if (segment.NeedsGradient && frozen.Remove(segment))
                    recomputation.Add(segment);
            }
            return _segments[^1].RunParts(InputsOf(_segments[^1]), mode);
        }
        finally
        {
            frozen.ForEach(segment => segment.Dispose());
        }

        GraphValue[][] InputsOf(GraphProgram program) =>
            Array.ConvertAll(values, known => program.Inputs.Select(name => known[name]).ToArray());
    }

    /// <summary>Estimates the bytes of the largest segment's activations and of the values between segments.</summary>
    public long MeasureActivationBytes(GraphValue[] inputs, RunMode mode)
    {
        var estimate = new ActivationEstimate();
        var known = _inputs.Zip(inputs).ToDictionary();
        List<GraphValue> results = [];
        var largest = 0L;
        try
        {
            foreach (var program in _segments)
            {
                var before = estimate.Bytes;
                var outputs = program.Run(
                    [.. program.Inputs.Select(name => known[name])],
                    mode with
                    {
                        Estimate = estimate,
                    }
                );
                results.AddRange(outputs);
                Remember(known, program, outputs);
                largest = Math.Max(largest, estimate.Bytes - before);
            }

            return largest + results.Sum(estimate.BytesOf);
        }
        finally
        {
            results.ForEach(result => result.Dispose());
        }
    }

    public void Dispose() => _segments.ForEach(segment => segment.Dispose());

    private static void Remember(
        Dictionary<string, GraphValue> known,
        GraphProgram program,
        GraphValue[] outputs
    )
    {
        foreach (var (name, value) in program.Outputs.Zip(outputs))
            known[name] = value;
    }
}
