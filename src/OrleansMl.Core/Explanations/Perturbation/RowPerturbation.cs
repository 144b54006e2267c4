using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Explanations.Perturbation;

/// <summary>Builds perturbed copies of a request row by replacing some players with their baseline values.</summary>
internal sealed class RowPerturbation(
    IReadOnlyList<InferenceTensor> row,
    IReadOnlyList<ReadOnlyMemory<byte>> baseline,
    IReadOnlyList<PlayerMap> maps
)
{
    /// <summary>Whether <see cref="Apply"/> encodes images, which is too slow for the thread pool.</summary>
    public bool HasImages => maps.Any(map => map.Parts is ImageRegions);

    /// <summary>Builds a batch of inputs with one row per mask.</summary>
    public IReadOnlyList<InferenceTensor> Apply(IReadOnlyList<bool[]> masks)
    {
        var inputs = new InferenceTensor[row.Count];
        var first = 0;
        for (var i = 0; i < inputs.Length; i++)
        {
            inputs[i] = row[i] with
            {
                Shape = [masks.Count, .. row[i].Shape.Skip(1)],
                Data =
                    row[i].Datatype == TensorDatatypes.Bytes
                        ? Texts(i, masks, first)
                        : Elements(i, masks, first),
            };
            first += maps[i].Count;
        }
        return inputs;
    }

    /// <summary>Splits a tensor into its rows.</summary>
    public static IReadOnlyList<ReadOnlyMemory<byte>> Rows(InferenceTensor tensor)
    {
        var starts = TensorRows.Starts(tensor);
        return
        [
            .. Enumerable
                .Range(0, (int)tensor.Shape[0])
                .Select(row => tensor.Data[starts(row)..starts(row + 1)]),
        ];
    }

    private byte[] Elements(int input, IReadOnlyList<bool[]> masks, int first)
    {
        var own = row[input].Data.Span;
        var other = baseline[input].Span;
        var players = maps[input].Players;
        var size = own.Length / players.Length;
        var data = new byte[own.Length * masks.Count];
        for (var m = 0; m < masks.Count; m++)
        {
            var target = data.AsSpan(m * own.Length, own.Length);
            own.CopyTo(target);
            for (var e = 0; e < players.Length; e++)
            {
                if (!masks[m][first + players[e]])
                    other.Slice(e * size, size).CopyTo(target[(e * size)..]);
            }
        }
        return data;
    }

    private byte[] Texts(int input, IReadOnlyList<bool[]> masks, int first)
    {
        using var data = new MemoryStream();
        foreach (var mask in masks)
        {
            if (maps[input].Parts is { } parts)
            {
                var value = parts.Render(mask.AsSpan(first, maps[input].Count));
                data.Write(BitConverter.GetBytes(value.Length));
                data.Write(value);
            }
            else
                data.Write((mask[first] ? row[input].Data : baseline[input]).Span);
        }
        return data.ToArray();
    }
}
