using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Core.Rounds.SecondOrder;

/// <summary>Finds the rows of named tensors in a flat update.</summary>
internal sealed class TensorPlaces
{
    private readonly Dictionary<string, (int First, int RowLength)> _places = [];

    public TensorPlaces(UpdateLayout layout)
    {
        var first = 0;
        foreach (var tensor in layout.Tensors)
        {
            _places[tensor.Name] = (first, (int)(tensor.Elements / tensor.Shape[0]));
            first += (int)tensor.Elements;
        }
    }

    /// <summary>Returns the positions of one output's values; none if the update lacks the tensor.</summary>
    public Range Of(string tensor, int output)
    {
        var (first, length) = _places.GetValueOrDefault(tensor);
        var start = first + (output * length);
        return start..(start + length);
    }
}
